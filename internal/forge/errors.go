package forge

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/google/go-github/v94/github"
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
	Op      string // the operation, such as "create a comment"
	Status  int    // HTTP status, 0 for none
	Message string // the forge's message, or a description of the failure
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

// OutcomeUnknown reports whether the request may have succeeded despite the error, because there was no response or a server error.
func (e *Error) OutcomeUnknown() bool {
	return e.Status == 0 || e.Status >= http.StatusInternalServerError
}

// Unwrap returns the error's kind and cause.
func (e *Error) Unwrap() []error {
	return slices.DeleteFunc([]error{e.kind, e.cause}, func(err error) bool { return err == nil })
}

// newError converts a go-github error to an Error, whose message has no URL or token.
func newError(op string, resp *github.Response, err error) *Error {
	e := &Error{Op: op, Message: unanswered(err), cause: err}
	if resp != nil && resp.Response != nil {
		e.Status = resp.StatusCode
		e.Message = http.StatusText(resp.StatusCode)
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
		e.Message = "secondary rate limit"
		e.kind = ErrLimited
	case errors.As(err, &primary):
		e.Message = "rate limit"
		e.kind = ErrLimited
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
	case http.StatusNotFound: // not StatusGone, with which GitHub answers every request for a retired API version
		e.kind = ErrNotFound
	case http.StatusUnprocessableEntity, http.StatusConflict:
		e.kind = ErrInvalid
	}
	return e
}

// limited reports whether a response is a rate limit of a kind that go-github does not recognize.
func limited(resp *github.Response, message string) bool {
	switch resp.StatusCode {
	case http.StatusTooManyRequests:
		return true
	case http.StatusForbidden:
		return resp.Header.Get("Retry-After") != "" || strings.Contains(strings.ToLower(message), "secondary rate limit")
	}
	return false
}

// unanswered describes a transport error without its URL.
func unanswered(err error) string {
	request, ok := errors.AsType[*url.Error](err)
	if !ok {
		return "no answer"
	}
	if request.Timeout() {
		return "no answer in time"
	}
	return "no answer: " + request.Err.Error()
}
