package gitstate

import (
	"context"
	"slices"
	"sync"
	"time"
)

// A queue holds the pending updates of one branch. The goroutine that has the turn publishes all of them.
type queue struct {
	turn   chan struct{} // capacity 1; full while another caller publishes
	urgent chan struct{} // capacity 1; full while an urgent update waits
	// pushing has capacity 1, and is full during an attempt of any queue that moves this branch.
	pushing chan struct{}

	mu      sync.Mutex
	waiting []*update
	// hurry is nil while batching is off, and closed when it is turned off.
	hurry chan struct{}
	// ended and took are the end time and duration of the last publication.
	ended time.Time
	took  time.Duration
	files int // in the branch after it
}

// gatherShare is the batching delay, as a multiple of the last publication's duration.
const gatherShare = 3

// Gather turns batching on or off for a branch. While it is on, updates wait for more, so that pushes take about a quarter
// of the time. Turning it off publishes the waiting updates at once.
func (p *Publisher) Gather(ref string, on bool) {
	q := p.queue(ref)
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case on && q.hurry == nil:
		q.hurry = make(chan struct{})
	case !on && q.hurry != nil:
		close(q.hurry)
		q.hurry = nil
	}
}

// gather waits for more updates.
func (q *queue) gather(ctx context.Context, most time.Duration) {
	q.mu.Lock()
	hurry, rest := q.hurry, time.Until(q.ended.Add(min(gatherShare*q.took, most)))
	q.mu.Unlock()
	if hurry == nil || rest <= 0 {
		return
	}
	timer := time.NewTimer(rest)
	defer timer.Stop()
	select {
	case <-hurry:
	case <-q.urgent:
	case <-timer.C:
	case <-ctx.Done():
	}
}

func (q *queue) published(begun, ended time.Time, head *Snapshot) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.ended, q.took = ended, ended.Sub(begun)
	if head != nil {
		q.files = head.root.count()
	}
}

func (p *Publisher) queue(ref string) *queue {
	p.mu.Lock()
	defer p.mu.Unlock()
	q := p.queues[ref]
	if q == nil {
		q = &queue{turn: make(chan struct{}, 1), urgent: make(chan struct{}, 1), pushing: make(chan struct{}, 1)}
		p.queues[ref] = q
	}
	return q
}

func (q *queue) add(u *update) {
	q.mu.Lock()
	defer q.mu.Unlock()
	u.added, q.waiting = time.Now(), append(q.waiting, u)
	if u.urgent && len(q.urgent) == 0 {
		q.urgent <- struct{}{}
	}
}

// filesPerUpdate is the number of a branch's files for which one update has to gather before an urgent push takes them along.
// Their commit rewrites a tree that lists all Units, so its cost per update stays constant only if batches grow with the branch.
const filesPerUpdate = 256

// drain removes the next batch, which is not empty if any update waits. It leaves no update behind that would wait for longer
// than most by the end of this push.
func (q *queue) drain(most time.Duration) []*update {
	q.mu.Lock()
	defer q.mu.Unlock()
	select {
	case <-q.urgent:
	default:
	}
	taken := q.waiting
	q.waiting = nil
	gathered := slices.DeleteFunc(slices.Clone(taken), func(u *update) bool { return u.urgent })
	if n := len(gathered); q.hurry == nil || n == 0 || n == len(taken) || n >= q.files/filesPerUpdate ||
		time.Since(gathered[0].added)+q.took >= most {
		return taken
	}
	q.waiting = gathered
	return slices.DeleteFunc(taken, func(u *update) bool { return !u.urgent })
}

// withdraw removes an update that is not yet part of a batch.
func (q *queue) withdraw(u *update) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	before := len(q.waiting)
	q.waiting = slices.DeleteFunc(q.waiting, func(w *update) bool { return w == u })
	return len(q.waiting) < before
}
