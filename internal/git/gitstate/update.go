package gitstate

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"
)

// A Change is the message and the edits of one commit.
type Change struct {
	Message string
	Edits   []Edit
	// Together, if set, lets concurrent changes share a commit. It is that commit's subject, with %d for their number. The
	// change must depend only on the paths that it edits.
	Together string
}

// An UpdateResult describes a finished [Publisher.Update].
type UpdateResult struct {
	// Before and After are the old and the new head. Before is the empty snapshot for a new branch.
	Before, After *Snapshot
	// Commits are the IDs of this call's commits, oldest first. Changes that are empty or already published have none.
	Commits []string
	// Attempts is the number of pushes that were tried.
	Attempts int
}

// Update reads a branch, commits the changes that build returns and pushes them, starting over after a lost race. A
// missing branch is created from the empty snapshot. build may be called several times and from another goroutine; its
// error is returned unchanged. Concurrent updates of one branch share a push.
func (p *Publisher) Update(ctx context.Context, ref string, build func(current *Snapshot) ([]Change, error)) (UpdateResult, error) {
	return p.UpdateReading(ctx, ref, nil, func(current *Snapshot, _ map[string]*Snapshot) ([]Change, error) { return build(current) })
}

// UpdateReading is Update for changes that depend on other branches. build also gets their heads, which are not older than
// this call. Missing branches are absent.
func (p *Publisher) UpdateReading(
	ctx context.Context, ref string, others []string, build func(current *Snapshot, heads map[string]*Snapshot) ([]Change, error),
) (UpdateResult, error) {
	return p.update(ref, &update{ctx: ctx, others: others, build: build, done: make(chan struct{})})
}

// UpdateNow is UpdateReading for a caller that blocks other work: it ends the wait of [Publisher.Gather], and takes the updates
// that have gathered along.
func (p *Publisher) UpdateNow(
	ctx context.Context, ref string, others []string, build func(current *Snapshot, heads map[string]*Snapshot) ([]Change, error),
) (UpdateResult, error) {
	return p.update(ref, &update{ctx: ctx, others: others, urgent: true, build: build, done: make(chan struct{})})
}

// UpdatePinned is UpdateReading that fails the push if any of the other branches has moved; the atomic push locks them
// all. A missing branch, or any branch on a server without atomic pushes, is only checked at the start of the push.
func (p *Publisher) UpdatePinned(
	ctx context.Context, ref string, pins []string, build func(current *Snapshot, heads map[string]*Snapshot) ([]Change, error),
) (UpdateResult, error) {
	return p.update(ref, &update{ctx: ctx, others: pins, pinned: true, build: build, done: make(chan struct{})})
}

func (p *Publisher) update(ref string, u *update) (UpdateResult, error) {
	ctx := u.ctx
	q := p.queue(ref)
	q.add(u)
	select {
	case <-u.done:
	case q.turn <- struct{}{}:
		if !u.finished() {
			q.gather(ctx, p.retry.Gather)
			begun := time.Now()
			p.publishBatch(ref, q.drain())
			q.published(begun, time.Now())
		}
		<-q.turn
	case <-ctx.Done():
		if q.withdraw(u) {
			return UpdateResult{}, fmt.Errorf("publish %s: %w", ref, ctx.Err())
		}
		<-u.done
	}
	return u.result, u.err
}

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

func (q *queue) published(begun, ended time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.ended, q.took = ended, ended.Sub(begun)
}

type update struct {
	ctx    context.Context
	others []string
	urgent bool // it must not wait for more updates
	pinned bool // the other branches must not move
	extra  *Extra
	build  func(*Snapshot, map[string]*Snapshot) ([]Change, error)
	done   chan struct{} // closed when result and err are set
	result UpdateResult
	err    error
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
	q.waiting = append(q.waiting, u)
	if u.urgent && len(q.urgent) == 0 {
		q.urgent <- struct{}{}
	}
}

func (q *queue) drain() []*update {
	q.mu.Lock()
	defer q.mu.Unlock()
	taken := q.waiting
	q.waiting = nil
	select {
	case <-q.urgent:
	default:
	}
	return taken
}

// withdraw removes an update that is not yet part of a batch.
func (q *queue) withdraw(u *update) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	before := len(q.waiting)
	q.waiting = slices.DeleteFunc(q.waiting, func(w *update) bool { return w == u })
	return len(q.waiting) < before
}

func (u *update) finished() bool {
	select {
	case <-u.done:
		return true
	default:
		return false
	}
}

func (u *update) finish(err error) {
	u.err = err
	close(u.done)
}

// publishBatch retries until each update is published or has failed. It is cancelled when all updates are.
func (p *Publisher) publishBatch(ref string, updates []*update) {
	ctx, cancel := joinContexts(updates)
	defer cancel()
	attempt := 0
	err := p.retry.publish(ctx, func() (err error) {
		attempt++
		if updates, err = p.tryWithExtras(ctx, ref, updates, attempt); len(updates) == 0 {
			return nil
		}
		return err
	})
	for _, u := range updates {
		u.finish(err)
	}
}

// joinContexts returns a context that ends when all the updates' contexts have ended.
func joinContexts(updates []*update) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(updates[0].ctx))
	go func() {
		defer cancel()
		for _, u := range updates {
			select {
			case <-u.ctx.Done():
			case <-ctx.Done():
			}
		}
	}()
	return ctx, cancel
}
