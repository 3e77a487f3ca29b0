package helm

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestTransports(t *testing.T) {
	t.Parallel()
	ended, cancel := context.WithCancelCause(t.Context())
	cancel(errors.New("stopped"))
	echo := roundTripper(func(r *http.Request) (*http.Response, error) { return nil, errors.New("sent " + r.URL.String() + ".") })
	for _, c := range []struct {
		transport    http.RoundTripper
		method, want string
	}{
		{dryRun(echo), http.MethodGet, "sent /a."},
		{dryRun(echo), http.MethodPatch, "sent /a?dryRun=All."},
		{dryRun(echo), http.MethodDelete, "a preview sends no DELETE request"},
		{until(t.Context())(echo), http.MethodDelete, "sent /a."},
		{until(ended)(echo), http.MethodDelete, "stopped"},
	} {
		_, err := c.transport.RoundTrip(httptest.NewRequest(c.method, "/a", nil))
		wantError(t, err, c.want)
	}
}

func TestTeardownNeedsOnlyTheSecretsThatConnect(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		op              driver.Operation
		fields, pointer string
		want            driver.SecretNeed
	}{
		{driver.OpApply, "", "/secretValues/a", driver.SecretRequired},
		{driver.OpTeardown, "", "/secretValues/a", driver.SecretUnused},
		{driver.OpTeardown, "", "/cluster/token", driver.SecretRequired},
		{driver.OpTeardown, "", "/secretEnv/KUBECONFIG", driver.SecretRequired},
		{driver.OpTeardown, "deletionPolicy: orphan", "/cluster/token", driver.SecretUnused},
	} {
		if got := New(Options{}).SecretNeed(c.op, driver.Unit{Spec: specOf(t, c.fields)}, c.pointer); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
