package locallock

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"
)

func TestLocalLock(t *testing.T) {
	t.Parallel()
	if got, want := Name("/srv/gitopsctr/repo", "qa", "core/db"), "gitopsctr-effect-7252889ca1593d79bb4eee74db5fc5dd4ec875b1378d0c5e68c54465c538e9cd.lock"; got != want {
		t.Errorf("want the recorded name %s, got %s", want, got)
	}
	dir := t.TempDir()
	first, waited, err := Acquire(t.Context(), dir, Name("/repo", "dev", "app"), func() {})
	if err != nil || waited {
		t.Fatalf("first: waited %v, %v", waited, err)
	}
	other, waited, err := Acquire(t.Context(), dir, Name("/repo", "dev", "net"), func() {})
	if err != nil || waited {
		t.Fatalf("another Unit: waited %v, %v", waited, err)
	}
	Release(other)
	over, cancel := context.WithCancelCause(t.Context())
	cancel(errors.New("told to stop"))
	if _, _, err := Acquire(over, dir, Name("/repo", "dev", "app"), func() {}); err == nil || err.Error() != "told to stop" {
		t.Errorf("cancelled: got %v", err)
	}
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	second, waited, err := Acquire(ctx, dir, Name("/repo", "dev", "app"), func() { Release(first) })
	if second == nil || !waited || err != nil {
		t.Errorf("want the second to wait for the first, then to have the lock; waited %v, %v", waited, err)
	}
	Release(second)
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("want no file left behind, got %v, %v", left, err)
	}
}
