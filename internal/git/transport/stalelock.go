package transport

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"time"
)

// A push to a local path runs Git as a child process. Killing it would leave lock files that block every later push, so
// it gets a grace period after cancellation.

// localPushGrace bounds how long a push to a path goes on after the run was cancelled.
const localPushGrace = 20 * time.Second

// uninterrupted is the context of a push: one to a path outlives the run's by localPushGrace.
func (r *Remote) uninterrupted(ctx context.Context) (context.Context, context.CancelFunc) {
	if r.protocol != "file" || ctx.Err() != nil {
		return context.WithCancel(ctx)
	}
	free, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-free.Done():
		case <-time.After(localPushGrace):
			cancel()
		}
	})
	return free, func() { stop(); cancel() }
}

var lockFile = regexp.MustCompile(`Unable to create '([^'\n]+\.lock)': File exists`)

// StaleLockAge is the age at which a lock file counts as abandoned. Git holds locks only briefly.
const StaleLockAge = 10 * time.Second

// lockedBy returns the remedy for a push that a lock file blocked, or "". A stale lock is not worth a retry.
func (r *Remote) lockedBy(detail string, now time.Time) (fix string, stale bool) {
	found := lockFile.FindStringSubmatch(detail)
	if found == nil {
		return "", false
	}
	age, where := "", " on the server"
	if r.protocol == "file" {
		info, err := os.Stat(found[1])
		if err != nil {
			return "", false // it is gone: a race like any other
		}
		old := now.Sub(info.ModTime())
		stale = old >= StaleLockAge
		where = ""
		age = fmt.Sprintf(", which is %s old", old.Round(time.Second))
	}
	return fmt.Sprintf("once no Git process is running in that repository, remove the stale lock%s: %s%s",
		where, found[1], age), stale
}
