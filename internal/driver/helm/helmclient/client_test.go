package helmclient

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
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
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("want the error %q, got %v", c.want, err)
		}
	}
}
