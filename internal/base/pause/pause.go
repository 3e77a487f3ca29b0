// Package pause waits for a while, and gives up when the run does. It refuses to know what for: how often something is tried
// again, and after how long, is the rule of those who try.
package pause

import (
	"context"
	"time"
)

// For waits for d. The error is the context's cause when that ended first.
func For(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-timer.C:
		return nil
	}
}

// afterEffect is how long what follows an effect may take once the run was cancelled: the platform kills a cancelled job soon.
const afterEffect = 20 * time.Second

// AfterEffect is a context for publishing what has happened: an effect's evidence is worth a moment, so it outlives a cancelled
// run for a while.
func AfterEffect(ctx context.Context) (context.Context, context.CancelFunc) {
	free, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		limited, done := context.WithTimeout(free, afterEffect)
		defer done()
		<-limited.Done()
		cancel()
	})
	return free, func() { stop(); cancel() }
}
