package forge

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestTransportReplacesTheAPIVersionOfTheLibrary(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("X-GitHub-Api-Version"); got != "2022-11-28" {
			t.Errorf("want the version 2022-11-28, got %q", got)
		}
	}))
	t.Cleanup(server.Close)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("X-GitHub-Api-Version", "2026-03-10")
	response, err := authorized{scheme: request.URL.Scheme, host: request.URL.Host}.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
}
