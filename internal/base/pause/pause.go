// Package pause provides cancellable waits and grace periods.
package pause

import (
	"context"
	"time"
)

// For waits for d, or returns the context's cause if it ends first.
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

// gracePeriod is the time that a cancelled run gets to record its results. It is short, because CI systems soon kill a cancelled
// job.
const gracePeriod = 20 * time.Second

// WithGracePeriod returns a context that outlives ctx by a grace period, so that a cancelled run can record its results.
func WithGracePeriod(ctx context.Context) (context.Context, context.CancelFunc) {
	detached, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		limited, done := context.WithTimeout(detached, gracePeriod)
		defer done()
		<-limited.Done()
		cancel()
	})
	return detached, func() { stop(); cancel() }
}
