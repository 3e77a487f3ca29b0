package app

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// A signalError is the cause of a run's end that a signal asked for.
type signalError struct{ signal os.Signal }

func (e *signalError) Error() string { return "stopped by " + signalName(e.signal) }

// Is makes it a cancellation for those who only ask for that.
func (*signalError) Is(target error) bool { return target == context.Canceled }

// asking are the signals that ask a run to end: an interrupt, a cancelled job, a lost terminal, an impatient person.
var asking = []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT}

// untilAsked returns a context that ends at the first signal which asks the run to end: drivers are then told to stop, and
// what they did is still published. The same interrupt, SIGTERM or SIGQUIT a second time ends the process at once. Another one
// does not, since runners go from one to the next, and SIGHUP never, since a lost terminal and its shell both send it.
//
// A reader of our output that is gone ends nothing: SIGPIPE is taken in, and the write fails instead.
func untilAsked(parent context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	signals := make(chan os.Signal, 16)
	for _, s := range asking {
		if s == os.Interrupt || s == syscall.SIGTERM || !signal.Ignored(s) { // who runs us under nohup wants us to go on
			signal.Notify(signals, s)
		}
	}
	// Taken in, not ignored: what is ignored would be ignored by every tool that we start as well.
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
					endAtOnce(s)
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

// endAtOnce ends the process as the signal would have without us.
func endAtOnce(s os.Signal) {
	number, ok := s.(syscall.Signal)
	if !ok {
		os.Exit(1)
	}
	if s == syscall.SIGQUIT {
		os.Exit(128 + int(number)) // its default is a dump of everything, secrets included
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
		return "SIGHUP, as the terminal is gone"
	case syscall.SIGQUIT:
		return "SIGQUIT"
	}
	return fmt.Sprint(s)
}
