package report

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// A Bus serializes events from many goroutines and forwards them to its sinks. It tracks running Units for heartbeats.
type Bus struct {
	now func() time.Time

	mu      sync.Mutex
	sinks   []Sink
	running map[string]*runningUnit
}

// A runningUnit has the facts for a Unit's next heartbeat.
type runningUnit struct {
	started  time.Time
	lastLine string
}

// maxRepeatedLine is the length of the longest line that a heartbeat repeats. Longer ones are not cut, because the forge could no longer
// mask a secret in them.
const maxRepeatedLine = 500

// Serial returns a Bus for the sinks.
func Serial(sinks ...Sink) *Bus {
	return &Bus{now: time.Now, sinks: sinks, running: map[string]*runningUnit{}}
}

// Event forwards an event. It is safe for concurrent use.
func (b *Bus) Event(e Event) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch e := e.(type) {
	case UnitStarted:
		b.running[e.Unit] = &runningUnit{started: b.now()}
	case UnitOutput:
		line := strings.TrimSpace(e.Line)
		repeatable := line != "" && len(line) <= maxRepeatedLine
		if u := b.running[e.Unit]; u != nil && repeatable {
			u.lastLine = line
		}
	case UnitFinished:
		delete(b.running, e.Result.Unit)
	}
	b.send(e)
}

// Beat sends a UnitRunning event for every running Unit, sorted by name.
func (b *Bus) Beat() {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.now()
	for _, unit := range slices.Sorted(maps.Keys(b.running)) {
		u := b.running[unit]
		b.send(UnitRunning{Unit: unit, Elapsed: now.Sub(u.started), LastLine: u.lastLine})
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
