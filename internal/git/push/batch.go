package push

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A batch is one attempt to publish several updates of a branch with a single push.
type batch struct {
	ref     string
	refs    []string // ref and the other branches that the updates read or write
	updates []*update
	attempt int // counted from 1
}

// tryBatch makes one attempt to publish updates to ref. It returns the updates that are not finished, and the error that stopped them.
//
// The first attempt builds on the cached heads, those that this run last fetched or pushed. The push fails if they are outdated, so a
// publication without competition needs no fetch. An update that fails or changes nothing has no push that would detect outdated heads.
// In that case the attempt is repeated on freshly fetched heads.
func (q *Queue) tryBatch(ctx context.Context, ref string, updates []*update, attempt int) ([]*update, error) {
	b := &batch{ref: ref, refs: branchesOf(ref, updates), updates: updates, attempt: attempt}
	var cachedHeads map[string]*gitstate.Snapshot
	var cached bool
	if attempt == 1 && !q.branch(ref).contended.Load() {
		var err error
		cachedHeads, err = q.remote.LastSeen(b.refs...)
		cached = err == nil
	}
	var lostRace error // the error of a push on cached heads, if a branch had moved
	if cached {
		err := q.publishOn(ctx, b, cachedHeads, true)
		if transport.KindOf(err) == transport.Moved {
			lostRace = err
		} else if !errors.Is(err, errNeedFetch) {
			return unfinished(updates), err
		}
	}
	heads, err := q.remote.Fetch(ctx, b.refs...)
	if err != nil {
		return updates, err
	}
	// If ref itself has moved, another run competes for it, and the caller retries after a delay. If only another branch has moved, the
	// batch is built again at once.
	if lostRace != nil && heads[ref].RevisionOrNone() != cachedHeads[ref].RevisionOrNone() {
		q.branch(ref).contended.Store(true)
		return updates, lostRace
	}
	err = q.publishOn(ctx, b, heads, false)
	return unfinished(updates), err
}

// branchesOf returns ref and all other branches that the updates read or write, sorted.
func branchesOf(ref string, updates []*update) []string {
	refs := []string{ref}
	for _, u := range updates {
		refs = append(refs, u.others...)
		if u.extra != nil {
			refs = append(refs, u.extra.Ref)
			refs = append(refs, u.extra.Others...)
		}
	}
	slices.Sort(refs)
	return slices.Compact(refs)
}

func unfinished(updates []*update) []*update {
	return slices.DeleteFunc(slices.Clone(updates), (*update).finished)
}

// errNeedFetch ends an attempt on cached heads in which an update fails or changes nothing. No push would verify that result.
var errNeedFetch = errors.New("the heads have to be read")

// publishOn commits the batch on top of heads, pushes the commits and finishes the updates. If the heads are cached, the push
// verifies all of them, and no update finishes without a push.
func (q *Queue) publishOn(ctx context.Context, b *batch, heads map[string]*gitstate.Snapshot, cached bool) error {
	r := newRound(q.committer, heads, b.ref, len(b.updates))
	r.cached = cached
	for _, u := range b.updates {
		if err := r.add(u); err != nil {
			return err
		}
	}
	if err := r.flush(); err != nil {
		return err
	}
	if len(r.open) == 0 {
		return nil
	}
	after := r.head
	if r.head != r.base {
		revision, err := q.pushRound(ctx, b, r)
		if err != nil {
			return err
		}
		if revision != r.head.Revision() { // another run published the same tree
			r.replaceLastCommit(revision)
			fetched, err := q.remote.Fetch(ctx, b.ref)
			if err != nil {
				return err
			}
			after = cmp.Or(fetched[b.ref], after)
		}
	}
	for _, u := range r.open {
		u.result.Before, u.result.After = r.base, after
		if len(u.result.Commits) > 0 {
			u.result.Attempts = b.attempt
		}
		u.finish(nil)
	}
	return nil
}

// pushRound pushes the commits of a round together with the extras of its updates, and returns the published revision.
func (q *Queue) pushRound(ctx context.Context, b *batch, r *round) (revision string, err error) {
	moves, extras, err := q.commitExtras(r.open, r.heads)
	if err != nil {
		return "", err
	}
	locked, expect := b.conditions(r.heads, r.cached)
	revision, err = q.publisher.TryPublish(ctx, r.move(b.ref), append(moves, locked...), expect)
	if err != nil {
		if len(extras) > 0 && !r.cached && transport.KindOf(err) == transport.Moved {
			q.withoutExtras.Store(true) // other runs are pushing, and a push of two branches loses more races
		}
		return "", err
	}
	for _, extra := range extras {
		extra.published = true
	}
	return revision, nil
}

// conditions returns the requirements of the push on the batch's other branches.
//
// expect lists the branches that are compared at the start of the push: those that an update pins (see UpdatePinned), and all of them if
// the heads are cached. locked lists the pinned branches that exist, as updates from their head to the same head. Such an update changes
// nothing, but makes the server refuse the atomic push if the branch has moved.
func (b *batch) conditions(heads map[string]*gitstate.Snapshot, cached bool) (locked, expect []gitstate.RefUpdate) {
	for _, other := range b.refs {
		if other == b.ref {
			continue
		}
		head := heads[other].RevisionOrNone()
		pinned := slices.ContainsFunc(b.updates, func(u *update) bool { return u.pinned && slices.Contains(u.others, other) })
		if cached || pinned {
			expect = append(expect, gitstate.RefUpdate{Ref: other, Expected: head})
		}
		if pinned && head != "" {
			locked = append(locked, gitstate.RefUpdate{Ref: other, New: head, Expected: head})
		}
	}
	return locked, expect
}
