// Package retry repeats an operation with exponential backoff. The operation decides which failures are worth another
// attempt by marking them with [Transient] or [After]; any other error is final.
package retry

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/cenkalti/backoff/v7"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
)

// A Policy sets how often and how soon an operation is repeated.
type Policy struct {
	// Attempts limits the number of calls, including the first. Zero means no limit.
	Attempts int
	// Delay is the first wait. It doubles up to MaxDelay, and is constant if MaxDelay is unset.
	Delay, MaxDelay time.Duration
	// Jitter varies each wait by up to this fraction, so that concurrent clients spread out.
	Jitter float64
	// Notify, if set, is called before each wait with the failed attempt, counted from 1.
	Notify func(attempt int, err error, wait time.Duration)
	// Sleep replaces real waiting in tests.
	Sleep func(context.Context, time.Duration) error
}

// Do calls op until it succeeds, returns an unmarked error or runs out of attempts, and returns op's last error without
// its mark. If ctx ends first, the error also wraps the context's cause.
func (p Policy) Do(ctx context.Context, op func() error) error {
	if p.Sleep == nil {
		p.Sleep = pause.For
	}
	delays := backoff.ExponentialBackOff{
		InitialInterval: p.Delay, MaxInterval: max(p.Delay, p.MaxDelay), Multiplier: 2, RandomizationFactor: p.Jitter,
	}
	for attempt := 1; ; attempt++ {
		err := op()
		failure, transient := errors.AsType[*transientError](err)
		if !transient {
			return err
		}
		if attempt == p.Attempts {
			return failure.error
		}
		if err := context.Cause(ctx); err != nil {
			return notRetried(failure.error, err)
		}
		wait := max(delays.NextBackOff(), failure.wait)
		if p.Notify != nil {
			p.Notify(attempt, failure.error, wait)
		}
		if err := p.Sleep(ctx, wait); err != nil {
			return notRetried(failure.error, err)
		}
	}
}

func notRetried(failure, reason error) error {
	return fmt.Errorf("%w (not retried: %w)", failure, reason)
}

// A transientError marks an error as worth another attempt, after at least wait.
type transientError struct {
	error
	wait time.Duration
}

// Transient marks err as worth another attempt. It returns nil for nil.
func Transient(err error) error { return After(err, 0) }

// After is [Transient] with a minimum wait, such as one that a server asked for.
func After(err error, wait time.Duration) error {
	if err == nil {
		return nil
	}
	return &transientError{err, wait}
}

// CanWait reports whether a wait would end before the deadline of ctx.
func CanWait(ctx context.Context, wait time.Duration) bool {
	deadline, limited := ctx.Deadline()
	return !limited || wait < time.Until(deadline)
}

// ParseAfter reads a Retry-After header, which holds seconds or a date (RFC 9110, section 10.2.3).
func ParseAfter(h http.Header, now time.Time) (wait time.Duration, ok bool) {
	value := strings.TrimSpace(h.Get("Retry-After"))
	if seconds, err := strconv.ParseInt(value, 10, 32); err == nil && seconds >= 0 {
		return time.Duration(seconds) * time.Second, true
	}
	if at, err := http.ParseTime(value); err == nil {
		return max(at.Sub(now), 0), true
	}
	return 0, false
}
