package gitstate

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// An Extra is a change to a second branch that joins the atomic push of an update, to save a push of its own. It is published
// with the update's commits or not at all, and never keeps them from being published. It is left out if the server has no atomic
// pushes or refuses it, if Build fails, or if other runs compete for the branches.
type Extra struct {
	Ref string
	// Others and Build are as for [Publisher.UpdateReading].
	Others []string
	Build  func(current *Snapshot, heads map[string]*Snapshot) ([]Change, error)

	published bool
}

// Published reports, after the update has returned, whether the Extra is known to have been published. It may also have been if
// the outcome of a push could not be checked. The receiver may be nil.
func (e *Extra) Published() bool { return e != nil && e.published }

// UpdateWith is UpdateReading with an Extra, which may be nil.
func (p *Publisher) UpdateWith(ctx context.Context, ref string, others []string, extra *Extra,
	build func(current *Snapshot, heads map[string]*Snapshot) ([]Change, error)) (UpdateResult, error) {
	return p.update(ref, &update{ctx: ctx, others: others, extra: extra, build: build, done: make(chan struct{})})
}

// extraAttempts is the number of attempts in which a push includes extras. They may be the cause of what looks like an outage.
const extraAttempts = 4

// tryWithExtras makes one attempt, and repeats it without the extras if they may have caused a refusal.
func (p *Publisher) tryWithExtras(ctx context.Context, ref string, updates []*update, attempt int) ([]*update, error) {
	if attempt > extraAttempts || p.withoutExtras.Load() || !p.remote.conn.Atomic() {
		dropExtras(updates)
	}
	unlock, err := p.lockBranches(ctx, append(extraRefs(updates), ref))
	if err != nil {
		return updates, fmt.Errorf("publish %s: %w", ref, err)
	}
	defer unlock()
	updates, err = p.tryBatch(ctx, ref, updates, attempt)
	kind := transport.KindOf(err)
	refused := err != nil && !kind.Transient() && kind != transport.Auth && kind != transport.Denied && ctx.Err() == nil
	if !refused || len(extraRefs(updates)) == 0 {
		return updates, err
	}
	p.withoutExtras.Store(true)
	dropExtras(updates)
	return p.tryBatch(ctx, ref, updates, attempt)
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

// lockBranches keeps the queues of this process from racing each other for a branch. The order prevents deadlocks.
func (p *Publisher) lockBranches(ctx context.Context, refs []string) (unlock func(), err error) {
	var held []*queue
	unlock = func() {
		for _, q := range held {
			<-q.pushing
		}
	}
	for _, ref := range slices.Compact(slices.Sorted(slices.Values(refs))) {
		q := p.queue(ref)
		select {
		case q.pushing <- struct{}{}:
			held = append(held, q)
		case <-ctx.Done():
			unlock()
			return nil, ctx.Err()
		}
	}
	return unlock, nil
}

// commitExtras commits the extras of the updates that have commits. It returns the branches to move and the extras in them.
func (p *Publisher) commitExtras(updates []*update, heads map[string]*Snapshot) (moves []RefUpdate, included []*Extra, err error) {
	for _, ref := range extraRefs(updates) {
		before := heads[ref]
		if before == nil {
			before = EmptySnapshot()
		}
		r := round{committer: p.committer, heads: heads, head: before, sharing: sharing(before, len(updates))}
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
		if r.head != before {
			moves = append(moves, RefUpdate{Ref: ref, New: r.head.Revision(), Expected: before.Revision()})
		}
		for _, u := range r.open {
			if len(u.result.Commits) > 0 {
				included = append(included, u.extra)
			}
		}
	}
	return moves, included, nil
}
