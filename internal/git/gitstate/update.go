package gitstate

import (
	"context"
	"fmt"
	"time"
)

// A Change is the message and the edits of one commit.
type Change struct {
	Message string
	Edits   []Edit
	// SharedSubject, if set, lets concurrent changes share a commit. It is that commit's subject, with %d for their number, as in
	// "Observe %d Units". The change must depend only on the paths that it edits, because it is built without seeing the others.
	SharedSubject string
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

// UpdateNow is like UpdateReading, for a caller that blocks other work. It does not wait for more updates; see
// [Publisher.SetBatching]. Its push includes the updates that are already waiting, unless they are too few for the size of the
// branch.
func (p *Publisher) UpdateNow(
	ctx context.Context, ref string, others []string, build func(current *Snapshot, heads map[string]*Snapshot) ([]Change, error),
) (UpdateResult, error) {
	return p.update(ref, &update{ctx: ctx, others: others, urgent: true, build: build, done: make(chan struct{})})
}

// UpdatePinned is like UpdateReading, but the push fails if any of the branches in pins has moved, because the atomic push locks
// them all. A missing branch, or any branch on a server without atomic pushes, is only checked at the start of the push.
func (p *Publisher) UpdatePinned(
	ctx context.Context, ref string, pins []string, build func(current *Snapshot, heads map[string]*Snapshot) ([]Change, error),
) (UpdateResult, error) {
	return p.update(ref, &update{ctx: ctx, others: pins, pinned: true, build: build, done: make(chan struct{})})
}

// update queues an update and waits until it is finished. When this caller gets the turn, it publishes the next batch of the
// queue, which may include the updates of other callers.
func (p *Publisher) update(ref string, u *update) (UpdateResult, error) {
	ctx := u.ctx
	q := p.queue(ref)
	q.add(u)
	for !u.finished() {
		select {
		case <-u.done:
		case q.turn <- struct{}{}:
			if !u.finished() { // the caller that had the turn before may have published it
				q.gather(ctx, p.retry.Gather)
				begun := time.Now()
				updates := q.drain(p.retry.Gather)
				p.publishBatch(ref, updates)
				q.published(begun, time.Now(), updates[0].result.After)
			}
			<-q.turn
		case <-ctx.Done():
			if q.withdraw(u) {
				return UpdateResult{}, fmt.Errorf("publish %s: %w", ref, ctx.Err())
			}
			<-u.done // it is part of a batch already, and the caller must learn whether it was published
		}
	}
	return u.result, u.err
}

// An update is one call of Update or of one of its variants, on its way through a queue.
type update struct {
	ctx    context.Context
	others []string // the other branches that build reads
	urgent bool     // it must not wait for more updates
	pinned bool     // the other branches must not move
	extra  *Extra
	added  time.Time // when it was queued
	build  func(*Snapshot, map[string]*Snapshot) ([]Change, error)
	done   chan struct{} // closed when result and err are set
	result UpdateResult
	err    error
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

// publishBatch retries until each update is published or has failed. It is cancelled only when the contexts of all updates are.
func (p *Publisher) publishBatch(ref string, updates []*update) {
	ctx, cancel := joinContexts(updates)
	defer cancel()
	attempt := 0
	err := p.retry.publish(ctx, func() (err error) {
		attempt++
		updates, err = p.tryWithExtras(ctx, ref, updates, attempt)
		if len(updates) == 0 {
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
