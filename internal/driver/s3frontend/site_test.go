package s3frontend_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestSiteBehindAuthentication(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.site.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })
	f.published(f.bundle(release("app-1.js")))
	f.wantLive("app-1.js")
}

// CloudFront also answers 403 when it cannot read its origin, so that status fails the check.
func TestFailedCheckSaysWhatIsLive(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.site.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	_, err := f.reconcile(f.bundle(release("app-1.js")))
	if e, ok := errors.AsType[*driver.Error](err); !ok || !strings.Contains(e.Detail, "are already live in the bucket") {
		t.Errorf("want an error that names the live files, got %v", err)
	}
	f.wantLive("app-1.js")
}

func (f *fixture) wantLive(script string) {
	f.t.Helper()
	index := httptest.NewRecorder()
	f.serveSite(index, httptest.NewRequest(http.MethodGet, "/", nil))
	if !strings.Contains(index.Body.String(), script) {
		f.t.Errorf("want an index with %s in the bucket, got %q", script, index.Body)
	}
}
