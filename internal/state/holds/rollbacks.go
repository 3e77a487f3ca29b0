package holds

import (
	"context"
	"fmt"
	"math"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Rollback is a rollback commit on a desired branch. Unlike its hold, it stays after a lift.
type Rollback struct {
	Commit *gitstate.Snapshot
	// Target is the commit that it restored, which may be abbreviated.
	Target, Reason string
	// Units are the Units that the rollback changed.
	Units []string
}

// RollbacksSince returns the rollbacks on a desired branch after one of its commits, newest first.
func RollbacksSince(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot, since string) ([]Rollback, error) {
	return rollbacksWithin(ctx, store, head, since, math.MaxInt)
}

// RecentRollbacks returns the rollbacks among the last commits of a desired branch, newest first.
func RecentRollbacks(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot, commits int) ([]Rollback, error) {
	return rollbacksWithin(ctx, store, head, "", commits)
}

func rollbacksWithin(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot, since string, commits int) ([]Rollback, error) {
	var found []Rollback
	for at := head; commits > 0 && at.Revision() != since && len(at.Parents()) > 0; commits-- {
		parents := at.Parents()
		parent, err := commitAt(ctx, store, parents[len(parents)-1]) // a merge's last parent is the candidate
		if err != nil {
			return nil, fmt.Errorf("look for rollbacks before %.12s: %w", at.Revision(), err)
		}
		if subject := rollbackSubject.FindStringSubmatch(at.Subject()); subject != nil && len(parents) == 1 {
			found = append(found, Rollback{Commit: at, Target: subject[2], Reason: reasonOf(at), Units: observed.ChangedUnits(parent, at)})
		}
		at = parent
	}
	return found, nil
}

// RollbackBetween returns the rollback that led from a desired commit to the next, directly or by a merge. It returns nil for any other
// change.
func RollbackBetween(ctx context.Context, store *gitstate.Store, before, after *gitstate.Snapshot) (_ *Rollback, err error) {
	change := after
	if parents := after.Parents(); len(parents) > 1 {
		if change, err = commitAt(ctx, store, parents[len(parents)-1]); err != nil {
			return nil, err
		}
	}
	subject := rollbackSubject.FindStringSubmatch(change.Subject())
	if subject == nil {
		return nil, nil
	}
	return &Rollback{Commit: change, Target: subject[2], Reason: reasonOf(change), Units: observed.ChangedUnits(before, after)}, nil
}

// Restores reports whether the rollback's target is a commit, or the candidate that this commit merged.
func (r Rollback) Restores(commit *gitstate.Snapshot) bool {
	parents := commit.Parents()
	mergesTarget := len(parents) > 1 && strings.HasPrefix(parents[len(parents)-1], r.Target)
	return mergesTarget || strings.HasPrefix(commit.Revision(), r.Target)
}
