package vitebundle_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

func TestPushCreatesARepositoryThatAnswers401(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.options.Logins = []registry.Login{{Registry: f.host, Username: "robot", Password: "secret-of-robot"}}
	var exists atomic.Bool
	stored := f.server.Config.Handler
	f.server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			exists.Store(true)
		}
		if !exists.Load() && r.URL.Path != "/v2/" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		stored.ServeHTTP(w, r)
	})
	_, digest, _ := strings.Cut(f.uri(), "@")
	f.pulls(digest)
}
