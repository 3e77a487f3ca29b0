package app

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// A signalError is the cause of a cancellation by a signal.
type signalError struct{ signal os.Signal }

func (e *signalError) Error() string { return "stopped by " + signalName(e.signal) }

// Is matches context.Canceled.
func (*signalError) Is(target error) bool { return target == context.Canceled }

// stopSignals cancel a run.
var stopSignals = []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT}

// cancelOnSignal returns a context that the first stop signal cancels. Drivers then stop, and their results are still published.
// Receiving the same signal again exits immediately, except for SIGHUP, which both a terminal and its shell send. A different
// signal does not exit, because CI runners send SIGINT and then SIGTERM.
func cancelOnSignal(parent context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	signals := make(chan os.Signal, 16)
	for _, s := range stopSignals {
		if s == os.Interrupt || s == syscall.SIGTERM || !signal.Ignored(s) { // respect nohup
			signal.Notify(signals, s)
		}
	}
	// Catch SIGPIPE, so that a closed pipe fails only the write and does not end the process. signal.Ignore would do that too, but the
	// tools that we start would inherit the setting.
	pipes := make(chan os.Signal, 1)
	signal.Notify(pipes, syscall.SIGPIPE)
	done := make(chan struct{})
	go func() {
		seen := map[os.Signal]bool{}
		for {
			select {
			case <-done:
				return
			case s := <-signals:
				if seen[s] && s != syscall.SIGHUP {
					exitBySignal(s)
				}
				seen[s] = true
				cancel(&signalError{s})
			}
		}
	}()
	return ctx, func() {
		signal.Stop(signals)
		close(done)
		cancel(nil)
	}
}

// exitBySignal ends the process with the signal's default action.
func exitBySignal(s os.Signal) {
	number, ok := s.(syscall.Signal)
	if !ok {
		os.Exit(1)
	}
	if s == syscall.SIGQUIT {
		os.Exit(128 + int(number)) // the default dump could contain secrets
	}
	signal.Reset(s)
	platform.Raise(number)
}

func signalName(s os.Signal) string {
	switch s {
	case os.Interrupt:
		return "SIGINT"
	case syscall.SIGTERM:
		return "SIGTERM"
	case syscall.SIGHUP:
		return "SIGHUP (terminal closed)"
	case syscall.SIGQUIT:
		return "SIGQUIT"
	}
	return fmt.Sprint(s)
}
