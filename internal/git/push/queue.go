// Package push commits changes to the state branches and publishes them. The caller gives a function that builds the changes from the
// branch's head, so that they can be built again when another run has moved the branch first (a lost race). It knows paths and bytes,
// and leaves objects and the push protocol to package gitstate.
//
// Concurrent changes of one branch share a push. A call of [Queue.Update] passes through these types:
//
//   - An update is the call. It waits in the branchQueue of its branch.
//   - A batch is the updates that leave that queue together and share one push.
//   - A round is the chain of commits that one attempt of a batch builds on the branch's head.
package push

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A Queue publishes the changes of one run. A Store needs exactly one, because two would race for its branches. It is safe for concurrent
// use.
type Queue struct {
	remote    *gitstate.Remote
	committer *gitstate.Committer
	publisher *gitstate.Publisher
	maxWait   time.Duration
	// withoutExtras is set once a push with an Extra was refused or lost a race. Later pushes leave extras out.
	withoutExtras atomic.Bool

	mu       sync.Mutex
	branches map[string]*branchQueue
}

// NewQueue returns the Queue of a Store. maxWait limits how long an update waits for others while batching is on; 0 means 1 second.
func NewQueue(s *gitstate.Store, maxWait time.Duration) *Queue {
	return &Queue{
		remote: s.Remote, committer: s.Committer, publisher: s.Publisher, maxWait: cmp.Or(maxWait, time.Second),
		branches: map[string]*branchQueue{},
	}
}

// A BuildFunc returns the changes to a branch whose head is current. heads has the heads of the other branches that it reads.
type BuildFunc func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]Change, error)

// A Change is the message and the edits of one commit.
type Change struct {
	Message string
	Edits   []gitstate.Edit
	// SharedSubject, if set, lets concurrent changes share a commit. It is that commit's subject, with %d for their number, as in
	// "Observe %d Units". The change must depend only on the paths that it edits, because it is built without seeing the others.
	SharedSubject string
}

// A Result describes a finished [Queue.Update].
type Result struct {
	// Before and After are the old and the new head. Before is the empty snapshot for a new branch.
	Before, After *gitstate.Snapshot
	// Commits are the IDs of this call's commits, oldest first. Changes that are empty or already published have none.
	Commits []string
	// Attempts is the number of pushes that were tried.
	Attempts int
}

// Update reads a branch, commits the changes that build returns and pushes them, starting over after a lost race. A
// missing branch is created from the empty snapshot. build may be called several times and from another goroutine; its
// error is returned unchanged. Concurrent updates of one branch share a push.
func (q *Queue) Update(ctx context.Context, ref string, build func(current *gitstate.Snapshot) ([]Change, error)) (Result, error) {
	return q.UpdateReading(ctx, ref, nil, func(current *gitstate.Snapshot, _ map[string]*gitstate.Snapshot) ([]Change, error) {
		return build(current)
	})
}

// UpdateReading is Update for changes that depend on other branches. build also gets their heads, which are not older than
// this call. Missing branches are absent.
func (q *Queue) UpdateReading(ctx context.Context, ref string, others []string, build BuildFunc) (Result, error) {
	return q.update(ref, &update{ctx: ctx, others: others, build: build, done: make(chan struct{})})
}

// UpdateNow is like UpdateReading, for a caller that blocks other work. It does not wait for more updates; see
// [Queue.SetBatching]. Its push includes the updates that are already waiting, unless they are too few for the size of the
// branch.
func (q *Queue) UpdateNow(ctx context.Context, ref string, others []string, build BuildFunc) (Result, error) {
	return q.update(ref, &update{ctx: ctx, others: others, urgent: true, build: build, done: make(chan struct{})})
}

// UpdatePinned is like UpdateReading, but the push fails if any of the branches in pins has moved, because the atomic push locks
// them all. A missing branch, or any branch on a server without atomic pushes, is only checked at the start of the push.
func (q *Queue) UpdatePinned(ctx context.Context, ref string, pins []string, build BuildFunc) (Result, error) {
	return q.update(ref, &update{ctx: ctx, others: pins, pinned: true, build: build, done: make(chan struct{})})
}

// SetBatching turns batching on or off for a branch. While it is on, updates wait for more, so that pushes take about a quarter
// of the time. Turning it off publishes the waiting updates at once.
func (q *Queue) SetBatching(ref string, on bool) { q.branch(ref).setBatching(on) }

// branch returns the queue of a branch, and creates it on first use.
func (q *Queue) branch(ref string) *branchQueue {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.branches[ref] == nil {
		q.branches[ref] = newBranchQueue()
	}
	return q.branches[ref]
}

// update queues an update and waits until it is finished. When this caller gets the turn, it publishes the next batch of the
// queue, which may include the updates of other callers.
func (q *Queue) update(ref string, u *update) (Result, error) {
	ctx := u.ctx
	branch := q.branch(ref)
	branch.add(u)
	for !u.finished() {
		select {
		case <-u.done:
		case branch.turn <- struct{}{}:
			if !u.finished() { // the caller that had the turn before may have published it
				branch.gather(ctx, q.maxWait)
				begun := time.Now()
				updates := branch.drain(q.maxWait)
				q.publishBatch(ref, updates)
				branch.published(begun, time.Now(), updates[0].result.After)
			}
			<-branch.turn
		case <-ctx.Done():
			if branch.withdraw(u) {
				return Result{}, fmt.Errorf("publish %s: %w", ref, ctx.Err())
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
	build  BuildFunc
	done   chan struct{} // closed when result and err are set
	result Result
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
func (q *Queue) publishBatch(ref string, updates []*update) {
	ctx, cancel := joinContexts(updates)
	defer cancel()
	attempt := 0
	err := q.publisher.Repeat(ctx, func() (err error) {
		attempt++
		updates, err = q.tryWithExtras(ctx, ref, updates, attempt)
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
