package s3frontend_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

func TestEachUnitSignsWithItsOwnCredentials(t *testing.T) {
	var signature atomic.Pointer[string]
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := r.Header.Get("Authorization")
		signature.Store(&header)
		w.WriteHeader(http.StatusForbidden)
	}))
	defer server.Close()
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_ENDPOINT_URL", server.URL)
	t.Setenv("AWS_CONFIG_FILE", os.DevNull)
	t.Setenv("AWS_PROFILE", "")
	f := newFixture(t)
	f.options.AWS = nil
	verifier := s3frontend.New(f.options)
	uri := f.bundle(release("app-1.js"))
	for key, region := range map[string]string{"blue": "eu-west-1", "green": "us-east-2"} {
		u := f.unit(uri)
		u.Env = driver.Overrides{"AWS_ACCESS_KEY_ID=" + key, "AWS_SECRET_ACCESS_KEY=secret", "AWS_REGION=" + region}
		if _, err := verifier.Verify(t.Context(), u); err == nil || signature.Load() == nil {
			t.Fatalf("want the server's refusal, got %v", err)
		}
		if got := *signature.Load(); !strings.Contains(got, "Credential="+key+"/") || !strings.Contains(got, region) {
			t.Errorf("want a signature of %s in %s, got %s", key, region, got)
		}
	}
}
