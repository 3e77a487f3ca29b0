package driver_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestAbortEndsTheGracePeriod(t *testing.T) {
	t.Parallel()
	abort := make(chan struct{})
	close(abort)
	ctx, cancel := context.WithCancel(driver.WithAbort(t.Context(), abort))
	defer cancel()
	c := shell(`trap '' INT; echo ready; sleep 60`)
	c.Grace, c.Log = time.Hour, onLine(&lines{}, "ready\n", cancel)
	err := c.Run(ctx)
	if e, ok := errors.AsType[*driver.Error](err); !ok || !e.EffectUnknown {
		t.Errorf("want a killed tool with an unknown effect, got %v", err)
	}
}
