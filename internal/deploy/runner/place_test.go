package runner

import (
	"context"
	"errors"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func twoCPUs(available int64) *places {
	return newPlaces(capacity{computing: 2, running: 10, available: func() int64 { return available }})
}

func TestWhoDelaysAUnitThatLoads(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		others    []activity
		available int64
		delayed   bool
	}{
		"a free CPU":                       {[]activity{loading, waiting, waiting}, reserve, false},
		"all CPUs load":                    {[]activity{loading, loading}, reserve, true},
		"long builds have the CPUs":        {[]activity{computing, computing}, reserve, false},
		"waiting tools have the memory":    {[]activity{waiting, waiting}, reserve - 1, true},
		"no memory, and no other tool":     {nil, 0, false},
		"unknown memory, within the CPUs":  {[]activity{loading}, 0, false},
		"others wait for its checkout dir": {[]activity{computing, computing}, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ps := twoCPUs(test.available)
				var other *place
				for _, a := range test.others {
					other = ps.take()
					other.enter(a)
				}
				var loads atomic.Bool
				go func() {
					_, err := ps.take().Loading(t.Context())
					loads.Store(err == nil)
				}()
				synctest.Wait()
				if delayed := !loads.Load(); delayed != test.delayed {
					t.Fatalf("want a delay to be %t", test.delayed)
				}
				if !test.delayed {
					return
				}
				other.enter(ended)
				if room := ps.room(); room > 0 {
					t.Errorf("want the queued Unit to come first, got room for %d others", room)
				}
				synctest.Wait()
				if !loads.Load() {
					t.Error("want it to load once another Unit has ended")
				}
			})
		})
	}
}

func TestRefreshesThatEndTogetherLoadInTurn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const units = 8
		var shows atomic.Int64
		refreshed, shown := make(chan struct{}), make(chan struct{})
		pool := newPool(func(ctx context.Context, task Task) Result {
			task.place.Waiting()
			<-refreshed
			done, err := task.place.Loading(ctx)
			if err != nil {
				t.Error(err)
				return Result{}
			}
			defer done()
			shows.Add(1)
			<-shown
			return Result{}
		}, twoCPUs(reserve).capacity)
		go pool.RunAll(t.Context(), make([]Task, units))
		synctest.Wait()
		close(refreshed)
		for finished := range units {
			synctest.Wait()
			if want, got := min(finished+2, units), int(shows.Load()); got != want {
				t.Errorf("after %d Units: want %d to have loaded, got %d", finished, want, got)
			}
			shown <- struct{}{}
		}
	})
}

func TestCancellationEndsTheQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ps := twoCPUs(reserve)
		ps.take().enter(loading)
		ps.take().enter(loading)
		ctx, cancel := context.WithCancel(t.Context())
		go func() {
			synctest.Wait()
			cancel()
		}()
		if _, err := ps.take().Loading(ctx); !errors.Is(err, context.Canceled) {
			t.Errorf("want the cancellation, got %v", err)
		}
	})
}

// In a container, GOMAXPROCS follows the CPU limit, whereas NumCPU counts those of the node. The test is not parallel, since it sets the former.
func TestCapacityFollowsTheCPULimit(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	if got := new(Executor).capacity(10); got.computing != 1 || got.running != 10 {
		t.Errorf("want one Unit to compute at a time, got %+v", got)
	}
}
