package driver

import (
	"context"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// abortGrace is how long a tool has after its second SIGINT. GitHub's runner leaves 2.5 seconds, and the run needs the rest.
const abortGrace = time.Second

type abortKey struct{}

// WithAbort returns a context in which closing abort ends the grace period of interrupted Commands early.
func WithAbort(ctx context.Context, abort <-chan struct{}) context.Context {
	return context.WithValue(ctx, abortKey{}, abort)
}

// stop interrupts a process group and waits for its leader. forced reports that the tool could not finish in its own time.
func (c Command) stop(ctx context.Context, group int, ended <-chan error) (forced bool, err error) {
	platform.InterruptGroup(group)
	grace := c.Grace
	if grace <= 0 {
		grace = DefaultGrace
	}
	abort, _ := ctx.Value(abortKey{}).(<-chan struct{})
	select {
	case err = <-ended:
		return false, err
	case <-time.After(grace):
	case <-abort:
		// A second interrupt makes Terraform abandon its requests and unlock the state, which SIGKILL would leave locked.
		platform.InterruptGroup(group)
		select {
		case err = <-ended:
			return true, err
		case <-time.After(abortGrace):
		}
	}
	platform.KillGroup(group)
	return true, <-ended
}
