package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Pinned is the desired commit of an environment that a promotion was planned with. The environment may withdraw its versions while
// the promotion waits for its approval.
type Pinned struct {
	Store       *gitstate.Store
	Files       Files
	Environment string
	Commit      *gitstate.Snapshot
}

// A Withdrawal names the Units that have gone back to a version older than the pinned one.
type Withdrawal struct {
	Units    []string
	Rollback *holds.Rollback
}

// WithdrawnSince returns the withdrawals of some Units between the desired commits since and head, newest first. It leaves out the
// Units that have the pinned version again at head.
func (p Pinned) WithdrawnSince(ctx context.Context, since string, head *gitstate.Snapshot, covers func(unit string) bool) ([]Withdrawal, error) {
	rollbacks, err := holds.RollbacksSince(ctx, p.Store, head, since)
	if err != nil {
		return nil, err
	}
	var found []Withdrawal
	for _, rollback := range rollbacks {
		kept, err := p.precedesTarget(ctx, rollback)
		if err != nil {
			return nil, err
		}
		units := slices.DeleteFunc(slices.Clone(rollback.Units), func(name string) bool {
			return kept || !covers(name) || p.SameAt(ctx, name, rollback.Commit) || p.SameAt(ctx, name, head)
		})
		if len(units) > 0 {
			found = append(found, Withdrawal{Units: units, Rollback: &rollback})
		}
	}
	return found, nil
}

// precedesTarget reports whether a rollback restored the pinned state or a later one, and so does not withdraw it.
func (p Pinned) precedesTarget(ctx context.Context, rollback holds.Rollback) (bool, error) {
	target, err := p.Store.ResolveIn(ctx, rollback.Commit.Revision(), rollback.Target)
	if err != nil {
		return false, err
	}
	return p.Store.History.IsAncestor(ctx, p.Commit.Revision(), target)
}

// SameAt reports whether a Unit has the pinned version at another desired commit.
func (p Pinned) SameAt(ctx context.Context, unit string, commit *gitstate.Snapshot) bool {
	c := Comparer{Files: p.Files, Environment: p.Environment, Identity: ByPayload}
	return c.Same(ctx, documentOf(observed.UnitIn(p.Commit, unit)), documentOf(observed.UnitIn(commit, unit)))
}
