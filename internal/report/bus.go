package report

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"
)

// A Bus serializes events from many goroutines and forwards them to its sinks. It tracks running Units for heartbeats.
type Bus struct {
	now func() time.Time

	mu      sync.Mutex
	sinks   []Sink
	started map[string]time.Time // running Units
}

// Serial returns a Bus for the sinks.
func Serial(sinks ...Sink) *Bus {
	return &Bus{now: time.Now, sinks: sinks, started: map[string]time.Time{}}
}

// Event forwards an event. It is safe for concurrent use.
func (b *Bus) Event(e Event) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch e := e.(type) {
	case UnitStarted:
		b.started[e.Unit] = b.now()
	case UnitFinished:
		delete(b.started, e.Result.Unit)
	}
	b.send(e)
}

// Beat sends a UnitRunning event for every running Unit, sorted by name.
func (b *Bus) Beat() {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.now()
	for _, unit := range slices.Sorted(maps.Keys(b.started)) {
		b.send(UnitRunning{Unit: unit, Elapsed: now.Sub(b.started[unit])})
	}
}

// Heartbeat calls Beat at every interval until ctx ends or stop is called. stop waits for the last beat.
func (b *Bus) Heartbeat(ctx context.Context, every time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		ticker := time.NewTicker(every)
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
				b.Beat()
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

func (b *Bus) send(e Event) {
	for _, s := range b.sinks {
		s.Event(e)
	}
}
