package registry

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
)

// maxWait is the longest Retry-After that is honoured.
const maxWait = time.Minute

var errBusy = errors.New("the registry is busy")

// retryTransport repeats a request when a busy registry sends Retry-After. If the wait is too long or the attempts run
// out, the caller gets the registry's response.
type retryTransport struct{ next http.RoundTripper }

func (t retryTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx := r.Context()
	var resp *http.Response
	policy := retry.Policy{Attempts: 4, Notify: func(int, error, time.Duration) { _ = resp.Body.Close() }}
	err := policy.Do(ctx, func() (err error) {
		if resp, err = t.next.RoundTrip(r); err != nil { //nolint:bodyclose // closed before a retry, or by the caller
			return err
		}
		wait, ok := retryDelay(ctx, resp)
		if !ok {
			return nil
		}
		if r, ok = rewind(r); !ok {
			return nil
		}
		return retry.After(errBusy, wait)
	})
	outOfAttempts := errors.Is(err, errBusy) && ctx.Err() == nil
	if err != nil && !outOfAttempts {
		return nil, err
	}
	return resp, nil
}

// retryDelay returns the wait that a busy registry asks for. ok is false for any other response, and for a wait that is too long.
func retryDelay(ctx context.Context, resp *http.Response) (wait time.Duration, ok bool) {
	if resp.StatusCode != http.StatusTooManyRequests && resp.StatusCode != http.StatusServiceUnavailable {
		return 0, false
	}
	wait, ok = retry.ParseAfter(resp.Header, time.Now())
	return wait, ok && wait <= maxWait && retry.CanWait(ctx, wait)
}

// rewind returns the request with a fresh body, or false if the body cannot be read again.
func rewind(r *http.Request) (_ *http.Request, ok bool) {
	if r.Body == nil || r.Body == http.NoBody {
		return r, true
	}
	if r.GetBody == nil {
		return r, false
	}
	body, err := r.GetBody()
	if err != nil {
		return r, false
	}
	r = r.Clone(r.Context())
	r.Body = body
	return r, true
}
