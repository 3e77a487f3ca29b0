package gitstate

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// Retry limits the retries of [Publisher.Repeat] and [Publisher.Publish]. Zero fields select the defaults.
type Retry struct {
	Races    int           // maximum number of lost races; default 500
	Attempts int           // maximum number of outages; default 500, so that Window ends the retries first
	Window   time.Duration // how long an outage is retried; default 2 minutes
	Delay    time.Duration // mean delay before the second attempt, doubled each time up to 2 seconds; default 50 ms
}

const (
	// maxReadWait is the longest Retry-After that a read honours.
	maxReadWait = time.Minute
	// maxTimeouts is how many timed-out pushes extend the retry window by the time that they took.
	maxTimeouts = 2
)

// Repeat calls attempt again after each lost race and outage, within the limits of [Options.Retry]. attempt reads the branches, makes its
// commits and calls [Publisher.TryPublish].
func (p *Publisher) Repeat(ctx context.Context, attempt func() error) error {
	return p.retry.publish(ctx, attempt)
}

// publish repeats a push after lost races and outages. Only outages have a time limit: a lost race shows that the remote works, and a run
// that gives up may lose the Receipt of a change that it has made. Delays after a race stay short, because a client that backs off for
// long keeps losing to newer ones.
func (r Retry) publish(ctx context.Context, push func() error) error {
	races := retry.Policy{Attempts: r.Races, Delay: r.Delay, MaxDelay: 300 * time.Millisecond, Jitter: 0.5}
	window := r.newWindow()
	var lock lockWatch
	// The inner loop repeats attempt after lost races. The outer loop starts the inner one again after an outage.
	attempt := func() error {
		start := time.Now()
		err := push()
		window.extendAfterTimeout(err, start)
		if lock.stale(err) {
			return err // a lock file counts as a lost race, but no retry gets past an abandoned one
		}
		if transport.KindOf(err) == transport.Moved && ctx.Err() == nil {
			window.end = time.Now().Add(r.Window)
			return retry.Transient(err)
		}
		return err
	}
	return r.throughOutages(ctx, window, func() error { return races.Do(ctx, attempt) })
}

// throughOutages repeats a push after outages until the window closes.
func (r Retry) throughOutages(ctx context.Context, window *retryWindow, push func() error) error {
	outages := retry.Policy{Attempts: r.Attempts, Delay: r.Delay, MaxDelay: 2 * time.Second, Jitter: 0.5}
	return outages.Do(ctx, func() error {
		err := push()
		kind := transport.KindOf(err)
		outage := kind != transport.Moved && kind.Transient()
		if outage && window.allowsRetry(ctx, err) {
			return retry.After(err, transport.RetryAfter(err))
		}
		return err
	})
}

// A retryWindow is the period in which new attempts of a push may start.
type retryWindow struct {
	end      time.Time
	timeouts int // how many timeouts have extended it
}

func (r Retry) newWindow() *retryWindow { return &retryWindow{end: time.Now().Add(r.Window)} }

// extendAfterTimeout adds the duration of an attempt to the window if it timed out, at most maxTimeouts times.
func (w *retryWindow) extendAfterTimeout(err error, start time.Time) {
	if transport.KindOf(err) == transport.Timeout && w.timeouts < maxTimeouts {
		w.timeouts++
		w.end = w.end.Add(time.Since(start))
	}
}

// allowsRetry reports whether ctx is alive and the window is still open after the wait that the server asked for.
func (w *retryWindow) allowsRetry(ctx context.Context, err error) bool {
	return ctx.Err() == nil && time.Now().Add(transport.RetryAfter(err)).Before(w.end)
}

// A lockWatch detects an abandoned lock file on the server.
type lockWatch struct {
	since time.Time // when a lock file began to block every attempt, or zero
}

// stale records the result of an attempt, and reports whether lock files have blocked all attempts for StaleLockAge.
func (l *lockWatch) stale(err error) bool {
	refusal, ok := errors.AsType[*transport.PushError](err)
	if !ok || !refusal.LockFile {
		l.since = time.Time{}
		return false
	}
	if l.since.IsZero() {
		l.since = time.Now()
		return false
	}
	return time.Since(l.since) >= transport.StaleLockAge
}

func (r Retry) withDefaults() Retry {
	return Retry{Races: cmp.Or(r.Races, 500), Attempts: cmp.Or(r.Attempts, 500), Window: cmp.Or(r.Window, 2*time.Minute),
		Delay: cmp.Or(r.Delay, 50*time.Millisecond)}
}
