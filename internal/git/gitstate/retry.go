package gitstate

import (
	"context"
	"errors"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
)

const (
	// maxReadWait is the longest Retry-After that a read honours.
	maxReadWait = time.Minute
	// minReadWindow is the least time for which a read is retried while the server responds with errors.
	minReadWindow = 30 * time.Second
	// maxTimeouts is how many timed-out pushes extend the retry window by the time that they took.
	maxTimeouts = 2
)

// retryRead repeats a read while the remote is unavailable. A read that hit the idle timeout is repeated only once.
func (r *remote) retryRead(ctx context.Context, read func() error) error {
	start := time.Now()
	policy := retry.Policy{Attempts: 5, Delay: 600 * time.Millisecond, MaxDelay: 6 * time.Second, Jitter: 0.5}
	return policy.Do(ctx, func() error {
		err := read()
		var window time.Duration
		switch kindOf(err) {
		case Timeout:
			window = r.timeout * 3 / 2
		case Unavailable, Limited:
			window = max(r.timeout*3/2, minReadWindow)
		}
		if ctx.Err() != nil || time.Since(start) >= window || afterOf(err) > r.maxWait {
			return err
		}
		return retry.After(err, afterOf(err))
	})
}

// publish repeats a push after lost races and outages until the window closes. Delays after a race stay short, because
// a client that backs off for long keeps losing to newer ones.
func (r Retry) publish(ctx context.Context, push func() error) error {
	races := retry.Policy{Attempts: r.Races, Delay: r.Delay, MaxDelay: 300 * time.Millisecond, Jitter: 0.5}
	outages := retry.Policy{Attempts: r.Attempts, Delay: r.Delay, MaxDelay: 2 * time.Second, Jitter: 0.5}
	end, timeouts := time.Now().Add(r.Window), 0
	inWindow := func(err error) bool { return ctx.Err() == nil && time.Now().Add(afterOf(err)).Before(end) }
	var lockedSince time.Time // when a lock file on the server began to block every attempt
	attempt := func() error {
		start := time.Now()
		err := push()
		if kindOf(err) == Timeout && timeouts < maxTimeouts {
			timeouts++
			end = end.Add(time.Since(start))
		}
		switch refusal, ok := errors.AsType[*PushError](err); {
		case !ok || !refusal.locked:
			lockedSince = time.Time{}
		case lockedSince.IsZero():
			lockedSince = time.Now()
		case time.Since(lockedSince) >= staleAfter:
			return err
		}
		if kindOf(err) == Moved && inWindow(err) {
			return retry.Transient(err)
		}
		return err
	}
	return outages.Do(ctx, func() error {
		err := races.Do(ctx, attempt)
		if kind := kindOf(err); kind != Moved && kind.transient() && inWindow(err) {
			return retry.After(err, afterOf(err))
		}
		return err
	})
}

// kindOf is the kind of a failure of the remote, "" for any other error.
func kindOf(err error) Kind {
	var push *PushError
	var fetch *FetchError
	switch {
	case errors.As(err, &push):
		return push.Kind
	case errors.As(err, &fetch):
		return fetch.Kind
	}
	return ""
}

// afterOf is how long the server asks to wait, 0 when it does not.
func afterOf(err error) time.Duration {
	var push *PushError
	var fetch *FetchError
	switch {
	case errors.As(err, &push):
		return push.after
	case errors.As(err, &fetch):
		return fetch.after
	}
	return 0
}
