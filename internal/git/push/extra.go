package push

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// An Extra is a change to a second branch that is sent in the same atomic push as an update, to save a push of its own. For example, the
// release of a Unit's lease is sent with the Unit's Receipt.
//
// It is published with the update's commits or not at all, and it never prevents their publication. It is left out if the server does
// not support atomic pushes or refuses it, if Build fails, or if other runs compete for the branches.
type Extra struct {
	Ref string
	// Others and Build are as for [Queue.UpdateReading].
	Others []string
	Build  BuildFunc

	published bool
}

// Published reports whether the Extra is known to have been published. Call it after the update has returned. If the outcome of
// the push could not be checked, it returns false although the push may have succeeded. The receiver may be nil.
func (e *Extra) Published() bool { return e != nil && e.published }

// UpdateWith is UpdateReading with an Extra, which may be nil.
func (q *Queue) UpdateWith(ctx context.Context, ref string, others []string, extra *Extra, build BuildFunc) (Result, error) {
	return q.update(ref, &update{ctx: ctx, others: others, extra: extra, build: build, done: make(chan struct{})})
}

// extraAttempts is the number of attempts in which a push includes extras. Later attempts omit them, because a server's refusal
// of an extra can look like an outage.
const extraAttempts = 4

// tryWithExtras makes one attempt, and repeats it without the extras if they may have caused a refusal.
func (q *Queue) tryWithExtras(ctx context.Context, ref string, updates []*update, attempt int) ([]*update, error) {
	if attempt > extraAttempts || q.withoutExtras.Load() || !q.publisher.Atomic() {
		dropExtras(updates)
	}
	unlock, err := q.lockBranches(ctx, append(extraRefs(updates), ref))
	if err != nil {
		return updates, fmt.Errorf("publish %s: %w", ref, err)
	}
	defer unlock()
	updates, err = q.tryBatch(ctx, ref, updates, attempt)
	if !mayBeCausedByExtras(err) || ctx.Err() != nil || len(extraRefs(updates)) == 0 {
		return updates, err
	}
	q.withoutExtras.Store(true)
	dropExtras(updates)
	return q.tryBatch(ctx, ref, updates, attempt)
}

// mayBeCausedByExtras reports whether an error is permanent and not about the credentials.
func mayBeCausedByExtras(err error) bool {
	if err == nil {
		return false
	}
	kind := transport.KindOf(err)
	return !kind.Transient() && kind != transport.Auth && kind != transport.Denied
}

func dropExtras(updates []*update) {
	for _, u := range updates {
		u.extra = nil
	}
}

// extraRefs returns the branches of the extras, each once.
func extraRefs(updates []*update) (refs []string) {
	for _, u := range updates {
		if u.extra != nil && !slices.Contains(refs, u.extra.Ref) {
			refs = append(refs, u.extra.Ref)
		}
	}
	return refs
}

// lockBranches locks the branches of a push, so that two queues of this process do not race for one branch. It locks them in
// sorted order to prevent deadlocks.
func (q *Queue) lockBranches(ctx context.Context, refs []string) (unlock func(), err error) {
	var held []*branchQueue
	unlock = func() {
		for _, branch := range held {
			<-branch.pushing
		}
	}
	for _, ref := range slices.Compact(slices.Sorted(slices.Values(refs))) {
		branch := q.branch(ref)
		select {
		case branch.pushing <- struct{}{}:
			held = append(held, branch)
		case <-ctx.Done():
			unlock()
			return nil, ctx.Err()
		}
	}
	return unlock, nil
}

// commitExtras commits the extras of those updates that made commits. It returns the branch updates to push, and the extras that
// they contain.
func (q *Queue) commitExtras(
	updates []*update, heads map[string]*gitstate.Snapshot,
) (moves []gitstate.RefUpdate, included []*Extra, err error) {
	for _, ref := range extraRefs(updates) {
		r := newRound(q.committer, heads, ref, len(updates))
		for _, u := range updates {
			if u.extra == nil || u.extra.Ref != ref || len(u.result.Commits) == 0 {
				continue
			}
			if err := r.add(&update{ctx: u.ctx, extra: u.extra, build: u.extra.Build, done: make(chan struct{})}); err != nil {
				return nil, nil, err
			}
		}
		if err := r.flush(); err != nil {
			return nil, nil, err
		}
		if r.head != r.base {
			moves = append(moves, r.move(ref))
		}
		for _, u := range r.open {
			if len(u.result.Commits) > 0 {
				included = append(included, u.extra)
			}
		}
	}
	return moves, included, nil
}
