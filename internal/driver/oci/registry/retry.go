package registry

import (
	"net/http"
	"time"

	oras "oras.land/oras-go/v2/registry/remote/retry"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
)

const (
	// maxWait is the longest Retry-After that is honoured.
	maxWait    = time.Minute
	maxRetries = 3
)

// retrying returns a transport that repeats a request when a busy registry sends Retry-After. If the wait is too long or the attempts run
// out, the caller gets the registry's response.
func retrying(next http.RoundTripper) http.RoundTripper {
	return &oras.Transport{Base: next, Policy: func() oras.Policy { return whenBusy{} }}
}

type whenBusy struct{}

// Retry implements oras.Policy.
func (whenBusy) Retry(attempt int, resp *http.Response, _ error) (time.Duration, error) {
	const never = -1
	busy := resp != nil && (resp.StatusCode == http.StatusTooManyRequests || resp.StatusCode == http.StatusServiceUnavailable)
	if !busy || attempt >= maxRetries {
		return never, nil
	}
	wait, ok := retry.ParseAfter(resp.Header, time.Now())
	if !ok || wait > maxWait || !retry.CanWait(resp.Request.Context(), wait) {
		return never, nil
	}
	return wait, nil
}
