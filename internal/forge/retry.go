package forge

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/go-github/v88/github"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
)

// An *Error wraps at most one of these.
var (
	// ErrForbidden: the token may not do this.
	ErrForbidden = errors.New("forbidden")
	// ErrNotFound: the resource does not exist, or the token may not see it.
	ErrNotFound = errors.New("not found")
	// ErrInvalid: the forge does not accept the content, for example because it is too long or exists already.
	ErrInvalid = errors.New("not accepted")
	// ErrLimited: a rate limit lasts longer than the client waits.
	ErrLimited = errors.New("rate limited")
)

// An Error is a failed forge request.
type Error struct {
	Op      string // "create a comment"
	Status  int    // HTTP status, 0 for none
	Message string // of the forge
	// Wait is the delay that the forge requested, or 0.
	Wait time.Duration

	kind  error
	cause error // from the client library; may contain a URL
}

// Error returns the operation and the forge's message.
func (e *Error) Error() string {
	if e.Status == 0 {
		return e.Op + ": " + e.Message
	}
	return fmt.Sprintf("%s: %s (HTTP %d)", e.Op, e.Message, e.Status)
}

// Unknown reports whether the request may have succeeded.
func (e *Error) Unknown() bool { return e.Status == 0 || e.Status >= http.StatusInternalServerError }

// Unwrap returns the error's kind and cause.
func (e *Error) Unwrap() []error {
	return slices.DeleteFunc([]error{e.kind, e.cause}, func(err error) bool { return err == nil })
}

// safety says whether a request with an unknown result may be retried.
type safety bool

const (
	retryable safety = true
	once      safety = false
)

// secondaryLimitWait is the minimum that GitHub asks for after a secondary rate limit without Retry-After.
const secondaryLimitWait = time.Minute

// do sends a request and retries it after a rate limit or an outage. A request that creates something is not repeated
// if it may have succeeded; the caller checks and decides.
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
		switch {
		case errors.Is(e, ErrLimited):
			wait := max(rateLimitWait(resp, err), time.Second)
			if wait <= r.maxWait && retry.CanWait(ctx, wait) {
				return retry.After(e, wait)
			}
			e.Wait, e.Message = wait, fmt.Sprintf("the forge asks to wait %s: %s", wait.Round(time.Second), e.Message)
		case repeat == retryable && e.Unknown() && e.Status != http.StatusNotImplemented && retry.CanWait(ctx, policy.Delay):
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

// limited recognizes the rate limits that go-github does not.
func limited(resp *github.Response, message string) bool {
	return resp.StatusCode == http.StatusTooManyRequests || resp.StatusCode == http.StatusForbidden &&
		(resp.Header.Get("Retry-After") != "" || strings.Contains(strings.ToLower(message), "secondary rate limit"))
}

// newError converts a go-github error to an Error, whose message has no URL or token.
func newError(op string, resp *github.Response, err error) *Error {
	e := &Error{Op: op, Message: unanswered(err), cause: err}
	if resp != nil && resp.Response != nil {
		e.Status, e.Message = resp.StatusCode, http.StatusText(resp.StatusCode)
		if e.Status < http.StatusMultipleChoices { // it succeeded, but cannot be decoded
			e.Message = "cannot decode the forge's response"
		}
	}
	var answer *github.ErrorResponse
	var secondary *github.AbuseRateLimitError
	var primary *github.RateLimitError
	switch {
	case errors.As(err, &answer):
		if answer.Message != "" {
			e.Message = answer.Message
		}
		for _, detail := range answer.Errors {
			if detail.Message != "" {
				e.Message += "; " + detail.Message
			}
		}
	case errors.As(err, &secondary):
		e.Message, e.kind = "secondary rate limit", ErrLimited
	case errors.As(err, &primary):
		e.Message, e.kind = "rate limit", ErrLimited
	}
	if e.kind == nil && e.Status != 0 && limited(resp, e.Message) {
		e.kind = ErrLimited
	}
	if e.kind != nil {
		return e
	}
	switch e.Status {
	case http.StatusForbidden, http.StatusUnauthorized:
		e.kind = ErrForbidden
	case http.StatusNotFound, http.StatusGone:
		e.kind = ErrNotFound
	case http.StatusUnprocessableEntity, http.StatusConflict:
		e.kind = ErrInvalid
	}
	return e
}
