package gitstate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// ErrJointPushRefused reports that the server has rejected the push of UpdateJointly for good. It may still accept separate pushes.
var ErrJointPushRefused = errors.New("the server refused the push")

// Atomic reports whether the server is known to update several branches atomically. It is false before the first push or probe.
func (p *Publisher) Atomic() bool { return p.remote.conn.Atomic() }

// UpdateJointly moves several branches in one atomic push, and starts over after a lost race. build gets the heads of refs and pins, and
// returns the new heads of refs, in their order. Each must descend from the present head or be that head, and at least one must be new.
// An error of build is returned unchanged.
//
// The push fails if a branch in pins has moved, as for UpdatePinned. A branch in refs that stays is only compared at the start of the push,
// because it may be protected. Only the first branch that moves gets its additional refs.
func (p *Publisher) UpdateJointly(ctx context.Context, refs, pins []string, build func(heads map[string]*Snapshot) ([]*Snapshot, error)) error {
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(refs, pins))))
	first := true
	return p.retry.publish(ctx, func() error {
		unlock, err := p.lockBranches(ctx, all)
		if err != nil {
			return fmt.Errorf("publish %s: %w", refs[0], err)
		}
		defer unlock()
		heads, err := p.remote.LastSeen(all...)
		if err != nil || !first {
			if heads, err = p.remote.Fetch(ctx, all...); err != nil {
				return err
			}
		}
		first = false
		next, err := build(heads)
		if err != nil {
			return err
		}
		var moves, locked, expect []RefUpdate
		for _, ref := range all {
			head := heads[ref].revisionOrNone()
			expect = append(expect, RefUpdate{Ref: ref, Expected: head})
			if i := slices.Index(refs, ref); i >= 0 && next[i].revisionOrNone() != head {
				moves = append(moves, RefUpdate{Ref: ref, New: next[i].Revision(), Expected: head})
			} else if head != "" && slices.Contains(pins, ref) {
				locked = append(locked, RefUpdate{Ref: ref, New: head, Expected: head})
			}
		}
		slices.SortFunc(moves, func(a, b RefUpdate) int { return slices.Index(refs, a.Ref) - slices.Index(refs, b.Ref) })
		_, err = p.publishExpecting(ctx, moves[0].Ref, moves[0].New, moves[0].Expected, slices.Concat(moves[1:], locked), expect)
		if _, pushed := errors.AsType[*transport.PushError](err); pushed && mayBeCausedByExtras(err) && ctx.Err() == nil {
			return fmt.Errorf("%w: %w", ErrJointPushRefused, err)
		}
		return err
	})
}

// Combine returns one change with the edits of several, which must have the same SharedSubject and edit different paths.
func Combine(changes []Change) Change { return (&sharedCommit{changes: changes}).combined() }
