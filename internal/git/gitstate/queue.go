package gitstate

import (
	"context"
	"slices"
	"sync"
	"time"
)

// A queue holds the pending updates of one branch. Their callers take turns, and the one that has the turn publishes a batch
// that includes the updates of the others.
type queue struct {
	// turn is a lock: its one slot is full while a caller gathers and publishes a batch of this queue.
	turn chan struct{}
	// urgent is a signal: its one slot is full while an update from UpdateNow waits.
	urgent chan struct{}
	// pushing is a lock: its one slot is full during an attempt to move this branch. The attempt can belong to the queue of another
	// branch, whose push carries an Extra for this one.
	pushing chan struct{}

	mu      sync.Mutex
	waiting []*update
	// batching is nil while batching is off. Turning it off also closes the channel, which ends a wait in gather.
	batching chan struct{}
	// ended and took are the end time and duration of the last publication.
	ended time.Time
	took  time.Duration
	files int // the number of files in the branch after the last publication
}

// gatherShare is the batching delay, as a multiple of the last publication's duration.
const gatherShare = 3

// SetBatching turns batching on or off for a branch. While it is on, updates wait for more, so that pushes take about a quarter
// of the time. Turning it off publishes the waiting updates at once.
func (p *Publisher) SetBatching(ref string, on bool) {
	q := p.queue(ref)
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case on && q.batching == nil:
		q.batching = make(chan struct{})
	case !on && q.batching != nil:
		close(q.batching)
		q.batching = nil
	}
}

// gather waits for more updates while batching is on. It keeps a gap after the last publication, of gatherShare times its
// duration and at most maxWait. An urgent update ends the wait early.
func (q *queue) gather(ctx context.Context, maxWait time.Duration) {
	q.mu.Lock()
	batching := q.batching
	rest := time.Until(q.ended.Add(min(gatherShare*q.took, maxWait)))
	q.mu.Unlock()
	if batching == nil || rest <= 0 {
		return
	}
	timer := time.NewTimer(rest)
	defer timer.Stop()
	select {
	case <-batching:
	case <-q.urgent:
	case <-timer.C:
	case <-ctx.Done():
	}
}

// published records the duration of a publication and the size of the branch, which determine the next batch.
func (q *queue) published(begun, ended time.Time, head *Snapshot) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.ended = ended
	q.took = ended.Sub(begun)
	if head != nil {
		q.files = head.root.count()
	}
}

// queue returns the queue of a branch, and creates it on first use.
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
	u.added = time.Now()
	q.waiting = append(q.waiting, u)
	if u.urgent && len(q.urgent) == 0 {
		q.urgent <- struct{}{}
	}
}

// filesPerUpdate decides whether the push of an urgent update takes the other waiting updates along. It does so only if there is at
// least one of them for every filesPerUpdate files in the branch, such as 10 for 2,560 files. Their commit rewrites a tree that lists all
// Units, so its cost per update stays constant only if batches grow with the branch.
const filesPerUpdate = 256

// drain removes and returns the next batch, which is not empty if any update waits. That is usually all updates. While batching is on,
// urgent updates go alone if the others are too few (see filesPerUpdate) and can wait for another push without exceeding maxWait.
func (q *queue) drain(maxWait time.Duration) []*update {
	q.mu.Lock()
	defer q.mu.Unlock()
	select {
	case <-q.urgent:
	default:
	}
	taken := q.waiting
	q.waiting = nil
	gathered := slices.DeleteFunc(slices.Clone(taken), func(u *update) bool { return u.urgent })
	mixed := len(gathered) > 0 && len(gathered) < len(taken)
	if q.batching == nil || !mixed {
		return taken
	}
	enough := len(gathered) >= q.files/filesPerUpdate
	overdue := time.Since(gathered[0].added)+q.took >= maxWait
	if enough || overdue {
		return taken
	}
	q.waiting = gathered
	return slices.DeleteFunc(taken, func(u *update) bool { return !u.urgent })
}

// withdraw removes an update from the queue. It returns false if the update is already part of a batch.
func (q *queue) withdraw(u *update) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	before := len(q.waiting)
	q.waiting = slices.DeleteFunc(q.waiting, func(w *update) bool { return w == u })
	return len(q.waiting) < before
}
