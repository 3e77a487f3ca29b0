package push

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// ErrJointRefused reports that the server has rejected the push of UpdateJointly for good. It may still accept separate pushes.
var ErrJointRefused = errors.New("the server refused the push")

// UpdateJointly moves several branches in one atomic push, and starts over after a lost race. build gets the heads of refs and pins, and
// returns the new heads of refs, in their order. Each must descend from the present head or be that head, and at least one must be new.
// An error of build is returned unchanged.
//
// The push fails if a branch in pins has moved, as for UpdatePinned. A branch in refs that stays is only compared at the start of the push,
// because it may be protected. Only the first branch that moves gets its additional refs.
func (q *Queue) UpdateJointly(
	ctx context.Context, refs, pins []string, build func(heads map[string]*gitstate.Snapshot) ([]*gitstate.Snapshot, error),
) error {
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(refs, pins))))
	first := true
	return q.publisher.Repeat(ctx, func() error {
		unlock, err := q.lockBranches(ctx, all)
		if err != nil {
			return fmt.Errorf("publish %s: %w", refs[0], err)
		}
		defer unlock()
		heads, err := q.remote.LastSeen(all...)
		if err != nil || !first {
			if heads, err = q.remote.Fetch(ctx, all...); err != nil {
				return err
			}
		}
		first = false
		next, err := build(heads)
		if err != nil {
			return err
		}
		var moves, locked, expect []gitstate.RefUpdate
		for _, ref := range all {
			head := heads[ref].RevisionOrNone()
			expect = append(expect, gitstate.RefUpdate{Ref: ref, Expected: head})
			if i := slices.Index(refs, ref); i >= 0 && next[i].RevisionOrNone() != head {
				moves = append(moves, gitstate.RefUpdate{Ref: ref, New: next[i].Revision(), Expected: head})
			} else if head != "" && slices.Contains(pins, ref) {
				locked = append(locked, gitstate.RefUpdate{Ref: ref, New: head, Expected: head})
			}
		}
		slices.SortFunc(moves, func(a, b gitstate.RefUpdate) int { return slices.Index(refs, a.Ref) - slices.Index(refs, b.Ref) })
		_, err = q.publisher.TryPublish(ctx, moves[0], slices.Concat(moves[1:], locked), expect)
		if _, pushed := errors.AsType[*transport.PushError](err); pushed && mayBeCausedByExtras(err) && ctx.Err() == nil {
			return fmt.Errorf("%w: %w", ErrJointRefused, err)
		}
		return err
	})
}

// Combine returns one change with the edits of several, which must have the same SharedSubject and edit different paths.
func Combine(changes []Change) Change { return (&sharedCommit{changes: changes}).combined() }
