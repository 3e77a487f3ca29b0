package gitstate

import (
	"context"
	"errors"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
)

// readPauses are the mean times to wait before the second and later attempts to read from a server that is unavailable: a
// server that restarts or throttles us, or a lost connection, must not cost a run whose effects have happened.
var readPauses = [...]time.Duration{200 * time.Millisecond, time.Second, 3 * time.Second, 6 * time.Second}

// maxReadWait bounds how long a read waits because the server asks for it.
const maxReadWait = time.Minute

// minReadPatience is how long a server that answers, but not what was asked for, is asked again at least.
const minReadPatience = 30 * time.Second

// patiently repeats an operation that only reads while the remote is unavailable. What a fault is depends on what happened and
// how long it took: a read that nobody answered within the limit of silence is asked for once more, not five times.
func (r *remote) patiently(ctx context.Context, read func() error) error {
	begun := time.Now()
	err := read()
	for _, mean := range readPauses {
		var fault *FetchError
		if !errors.As(err, &fault) || ctx.Err() != nil || fault.after > maxReadWait {
			return err
		}
		patience := r.timeout * 3 / 2
		switch fault.Kind {
		case Timeout:
		case Unavailable, Limited:
			patience = max(patience, minReadPatience)
		default:
			return err
		}
		if time.Since(begun) >= patience {
			return err
		}
		if fault.after > 0 && pause.For(ctx, fault.after) != nil {
			return err
		}
		if !sleep(ctx, mean, r.rand()) {
			return err
		}
		err = read()
	}
	return err
}

// sleep waits for half to one and a half of a mean time, as chance (in [0, 1)) has it. It is false when the context ended
// meanwhile.
func sleep(ctx context.Context, mean time.Duration, chance float64) bool {
	return pause.For(ctx, time.Duration(float64(mean)*(0.5+chance))) == nil
}
