package forge

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/google/go-github/v94/github"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
)

// safety says whether a request with an unknown result may be retried.
type safety bool

const retryable safety = true

// secondaryLimitWait is the minimum that GitHub asks for after a secondary rate limit without Retry-After.
const secondaryLimitWait = time.Minute

// maxWait is the longest single wait for a rate limit. If the forge asks for a longer wait, the request fails at once.
const maxWait = time.Minute

// do sends a request and retries it after a rate limit. If repeat is retryable, it also retries after an outage. Requests that create
// something are not retryable, because they may have succeeded despite the error; the caller has to check that.
func (r *Repository) do(ctx context.Context, op string, repeat safety, request func() (*github.Response, error)) error {
	policy := retry.Policy{Attempts: 4, Delay: time.Second, MaxDelay: 8 * time.Second, Sleep: r.sleep}
	return policy.Do(ctx, func() error {
		resp, err := request()
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return fmt.Errorf("%s: %w", op, context.Cause(ctx))
		}
		e := newError(op, resp, err)
		outage := e.OutcomeUnknown() && e.Status != http.StatusNotImplemented
		switch {
		case errors.Is(e, ErrLimited):
			wait := max(rateLimitWait(resp, err), time.Second)
			if wait <= maxWait && retry.CanWait(ctx, wait) {
				return retry.After(e, wait)
			}
			e.Wait = wait
			e.Message = fmt.Sprintf("the forge asks to wait %s: %s", wait.Round(time.Second), e.Message)
		case repeat == retryable && outage && retry.CanWait(ctx, policy.Delay):
			return retry.Transient(e)
		}
		return e
	})
}

// rateLimitWait returns how long to wait after a rate-limited request.
func rateLimitWait(resp *github.Response, err error) time.Duration {
	if resp != nil && resp.Response != nil {
		if wait, ok := retry.ParseAfter(resp.Header, time.Now()); ok {
			return wait
		}
	}
	if primary, ok := errors.AsType[*github.RateLimitError](err); ok {
		return time.Until(primary.Rate.Reset.Time)
	}
	return secondaryLimitWait
}
