package gitstate

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"time"
)

// A remote that is a path on this machine is worked on by a Git of our own, which ends with us: cancelled in the middle of a
// push, it would leave its locks behind, and every later push would wait for nobody. So such a push is carried to its end,
// for a while, when the run is cancelled. What a machine's crash leaves is told from a lock that is held.

// pathPush bounds how long a push to a path goes on after the run was cancelled.
const pathPush = 20 * time.Second

// uninterrupted is the context of a push: one to a path outlives the run's by pathPush.
func (r *remote) uninterrupted(ctx context.Context) (context.Context, context.CancelFunc) {
	if r.protocol != "file" || ctx.Err() != nil {
		return context.WithCancel(ctx)
	}
	free, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-free.Done():
		case <-time.After(pathPush):
			cancel()
		}
	})
	return free, func() { stop(); cancel() }
}

var lockFile = regexp.MustCompile(`Unable to create '([^'\n]+\.lock)': File exists`)

// staleAfter is the age from which on a lock is taken to be left behind: Git holds one for moments.
const staleAfter = 10 * time.Second

// lockedBy reads from a refusal which lock file is in the way, and what to do about it; "" when none is. A lock that nobody can
// be holding any more is a matter for people: Kind Locked is not waited for.
func (r *remote) lockedBy(detail string, now time.Time) (fix string, stale bool) {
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
		stale = old >= staleAfter
		where = ""
		age = fmt.Sprintf(", which is %s old", old.Round(time.Second))
	}
	return fmt.Sprintf("when no Git process works in that repository any more, remove the lock that one left behind%s: %s%s",
		where, found[1], age), stale
}
