package runner

import (
	"context"
	"sync"
)

// An activity is the use that a task's driver makes of the machine.
type activity int

const (
	ended     activity = iota // the driver has returned
	computing                 // any work that is not one of the following
	queued                    // it waits for its turn to load
	loading                   // a tool verifies and loads its providers
	waiting                   // it waits for a cloud or a cluster
)

// places counts the drivers of a Pool by their activity, and admits further work within the capacity.
type places struct {
	capacity capacity
	// changed wakes Pool.Wait, and turns wakes the queued drivers.
	changed chan struct{}
	turns   sync.Cond

	mu    sync.Mutex
	count map[activity]int
}

func newPlaces(c capacity) *places {
	ps := &places{capacity: c, changed: make(chan struct{}, 1), count: map[activity]int{}}
	ps.turns.L = &ps.mu
	return ps
}

// take returns the place of a driver that starts.
func (ps *places) take() *place {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.count[computing]++
	return &place{places: ps, activity: computing}
}

// running returns the number of drivers that have not ended.
func (ps *places) running() int {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.count[computing] + ps.count[queued] + ps.count[loading] + ps.count[waiting]
}

// room returns the number of drivers that may start. Those that are queued come first.
func (ps *places) room() int {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.count[queued] > 0 {
		return 0
	}
	busy := ps.count[computing] + ps.count[loading]
	return ps.capacity.room(busy, busy+ps.count[waiting])
}

// mayLoad reports whether a queued driver has its turn. Computing drivers do not delay it: one may be a build that takes an hour, or may
// itself wait for the queued driver's checkout. The caller holds mu.
func (ps *places) mayLoad() bool {
	return ps.capacity.room(ps.count[loading], ps.count[loading]+ps.count[waiting]) > 0
}

func (ps *places) wakeQueued() {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.turns.Broadcast()
}

// A place has the activity of one driver.
type place struct {
	places   *places
	activity activity // guarded by places.mu
}

// Waiting implements driver.Scheduler.
func (p *place) Waiting() { p.enter(waiting) }

// Loading implements driver.Scheduler.
func (p *place) Loading(ctx context.Context) (done func(), err error) {
	ps := p.places
	stop := context.AfterFunc(ctx, ps.wakeQueued)
	defer stop()
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p.move(queued)
	for !ps.mayLoad() {
		if ctx.Err() != nil {
			p.move(computing)
			return nil, context.Cause(ctx)
		}
		ps.turns.Wait()
	}
	p.move(loading)
	return p.endLoading, nil
}

// endLoading ends the driver's turn, unless it has done so by waiting.
func (p *place) endLoading() {
	p.places.mu.Lock()
	defer p.places.mu.Unlock()
	if p.activity == loading {
		p.move(computing)
	}
}

func (p *place) enter(a activity) {
	p.places.mu.Lock()
	defer p.places.mu.Unlock()
	p.move(a)
}

// move changes the activity. The caller holds places.mu.
func (p *place) move(to activity) {
	if p.activity == to {
		return
	}
	ps := p.places
	ps.count[p.activity]--
	ps.count[to]++
	p.activity = to
	ps.turns.Broadcast()
	select {
	case ps.changed <- struct{}{}:
	default:
	}
}
