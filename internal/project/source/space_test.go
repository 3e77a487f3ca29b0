package source

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
)

func withFreeSpace(t *testing.T, free int64) *Checkouts {
	t.Helper()
	c := NewCheckouts(t.TempDir())
	c.freeSpace = func(string) (int64, error) { return free, nil }
	return c
}

// fillingTree fails like a full disk while full is set.
type fillingTree struct {
	Tree
	full *atomic.Bool
}

func (f fillingTree) ReadFile(name string) ([]byte, error) {
	if f.full.Load() {
		return nil, syscall.ENOSPC
	}
	return f.Tree.ReadFile(name)
}

func TestPoolGrowsOnlyWithRoom(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		free       int64
		writeFails bool
		copies     int
	}{
		"room":                {free: 1 << 30, copies: 2},
		"no room":             {copies: 1},
		"room is an illusion": {free: 1 << 30, writeFails: true, copies: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var full atomic.Bool
			x, err := NewIndex(fillingTree{newTree(repository()), &full})
			if err != nil {
				t.Fatal(err)
			}
			c := withFreeSpace(t, tt.free)
			first := acquire(t, c, Request{Index: x})
			full.Store(tt.writeFails)
			second := acquire(t, c, Request{Index: x, Waiting: func() {
				full.Store(false)
				first.Release()
			}})
			if err := holds(t, wholeTree)(second.Dir()); err != nil || c.Copies() != tt.copies {
				t.Errorf("want %d copies, got %d, %v", tt.copies, c.Copies(), err)
			}
		})
	}
}

func TestFullDiskFailsTheOnlyCheckout(t *testing.T) {
	t.Parallel()
	var full atomic.Bool
	full.Store(true)
	x, err := NewIndex(fillingTree{newTree(repository()), &full})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := withFreeSpace(t, 0).Acquire(t.Context(), Request{Index: x}); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("want %v, got %v", syscall.ENOSPC, err)
	}
}

func TestWaitingForRoomCanBeCancelled(t *testing.T) {
	t.Parallel()
	c, x := withFreeSpace(t, 0), index(t, repository())
	acquire(t, c, Request{Index: x})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if _, err := c.Acquire(ctx, Request{Index: x, Waiting: cancel}); !errors.Is(err, context.Canceled) {
		t.Errorf("want %v, got %v", context.Canceled, err)
	}
}

// A plan check needs a second checkout while its Unit holds the first.
func TestSecondCheckoutsShareOneDirectory(t *testing.T) {
	t.Parallel()
	c, x := withFreeSpace(t, 0), index(t, repository())
	var wg sync.WaitGroup
	for range 12 {
		wg.Go(func() {
			for holding := range 2 {
				files, err := c.Acquire(t.Context(), Request{Index: x, Holding: holding})
				if err != nil {
					t.Error(err)
					return
				}
				defer files.Release()
			}
		})
	}
	wg.Wait()
	if got := c.Copies(); got != 2 {
		t.Errorf("want 2 copies, got %d", got)
	}
}
