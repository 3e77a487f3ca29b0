package driver

import (
	"context"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// abortGrace is how long a tool has after its second SIGINT. GitHub's runner leaves 2.5 seconds, and the run needs the rest.
const abortGrace = time.Second

// killTime is how long processes may take to end after SIGKILL. One of another user, as under sudo, never gets the signal.
const killTime = 500 * time.Millisecond

// groupPollInterval is the time between two searches for the processes of a group.
const groupPollInterval = 50 * time.Millisecond

type abortKey struct{}

// WithAbort returns a context in which closing abort ends the grace period of interrupted Commands early.
func WithAbort(ctx context.Context, abort <-chan struct{}) context.Context {
	return context.WithValue(ctx, abortKey{}, abort)
}

// stop interrupts a process group and waits for its leader, or for all processes of a Script. forced reports that the tool could not
// finish in its own time.
func (c Command) stop(ctx context.Context, group int, ended <-chan error) (forced bool, err error) {
	platform.InterruptGroup(group)
	killed := make(chan struct{})
	if c.Script {
		ended = afterGroup(group, ended, killed)
	}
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
	time.AfterFunc(killTime, func() { close(killed) })
	return true, <-ended
}

// afterGroup passes on the result of a group's leader once the other processes have ended too, or giveUp is closed.
func afterGroup(group int, leader <-chan error, giveUp <-chan struct{}) <-chan error {
	ended := make(chan error, 1)
	go func() {
		err := <-leader
		for waiting := true; waiting && platform.GroupRuns(group); {
			select {
			case <-time.After(groupPollInterval):
			case <-giveUp:
				waiting = false
			}
		}
		ended <- err
	}()
	return ended
}
