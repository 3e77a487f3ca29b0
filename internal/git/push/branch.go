package push

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A branchQueue holds the pending updates of one branch. Their callers take turns, and the one that has the turn publishes a batch
// that includes the updates of the others.
type branchQueue struct {
	// turn is a lock: its one slot is full while a caller gathers and publishes a batch of this queue.
	turn chan struct{}
	// urgent is a signal: its one slot is full while an update from UpdateNow waits.
	urgent chan struct{}
	// pushing is a lock: its one slot is full during an attempt to move this branch. The attempt can belong to the queue of another
	// branch, whose push carries an Extra for this one.
	pushing chan struct{}

	// contended is set once this run has lost a race for the branch. Its head is then fetched before every publication.
	contended atomic.Bool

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

func newBranchQueue() *branchQueue {
	return &branchQueue{turn: make(chan struct{}, 1), urgent: make(chan struct{}, 1), pushing: make(chan struct{}, 1)}
}

func (b *branchQueue) setBatching(on bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case on && b.batching == nil:
		b.batching = make(chan struct{})
	case !on && b.batching != nil:
		close(b.batching)
		b.batching = nil
	}
}

// gather waits for more updates while batching is on. It keeps a gap after the last publication, of gatherShare times its
// duration and at most maxWait. An urgent update ends the wait early.
func (b *branchQueue) gather(ctx context.Context, maxWait time.Duration) {
	b.mu.Lock()
	batching := b.batching
	rest := time.Until(b.ended.Add(min(gatherShare*b.took, maxWait)))
	b.mu.Unlock()
	if batching == nil || rest <= 0 {
		return
	}
	timer := time.NewTimer(rest)
	defer timer.Stop()
	select {
	case <-batching:
	case <-b.urgent:
	case <-timer.C:
	case <-ctx.Done():
	}
}

// published records the duration of a publication and the size of the branch, which determine the next batch.
func (b *branchQueue) published(begun, ended time.Time, head *gitstate.Snapshot) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ended = ended
	b.took = ended.Sub(begun)
	if head != nil {
		b.files = head.FileCount()
	}
}

func (b *branchQueue) add(u *update) {
	b.mu.Lock()
	defer b.mu.Unlock()
	u.added = time.Now()
	b.waiting = append(b.waiting, u)
	if u.urgent && len(b.urgent) == 0 {
		b.urgent <- struct{}{}
	}
}

// filesPerUpdate decides whether the push of an urgent update takes the other waiting updates along. It does so only if there is at
// least one of them for every filesPerUpdate files in the branch, such as 10 for 2,560 files. Their commit rewrites a tree that lists all
// Units, so its cost per update stays constant only if batches grow with the branch.
const filesPerUpdate = 256

// drain removes and returns the next batch, which is not empty if any update waits. That is usually all updates. While batching is on,
// urgent updates go alone if the others are too few (see filesPerUpdate) and can wait for another push without exceeding maxWait.
func (b *branchQueue) drain(maxWait time.Duration) []*update {
	b.mu.Lock()
	defer b.mu.Unlock()
	select {
	case <-b.urgent:
	default:
	}
	taken := b.waiting
	b.waiting = nil
	gathered := slices.DeleteFunc(slices.Clone(taken), func(u *update) bool { return u.urgent })
	mixed := len(gathered) > 0 && len(gathered) < len(taken)
	if b.batching == nil || !mixed {
		return taken
	}
	enough := len(gathered) >= b.files/filesPerUpdate
	overdue := time.Since(gathered[0].added)+b.took >= maxWait
	if enough || overdue {
		return taken
	}
	b.waiting = gathered
	return slices.DeleteFunc(taken, func(u *update) bool { return !u.urgent })
}

// withdraw removes an update from the queue. It returns false if the update is already part of a batch.
func (b *branchQueue) withdraw(u *update) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	before := len(b.waiting)
	b.waiting = slices.DeleteFunc(b.waiting, func(w *update) bool { return w == u })
	return len(b.waiting) < before
}
