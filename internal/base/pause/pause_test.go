package pause_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
)

func TestFor(t *testing.T) {
	t.Parallel()
	if err := pause.For(t.Context(), time.Nanosecond); err != nil {
		t.Errorf("a pause that ends: %v", err)
	}
	why := errors.New("interrupted")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(why)
	if err := pause.For(ctx, time.Hour); !errors.Is(err, why) {
		t.Errorf("a run that ended: got %v, want its cause", err)
	}
}
