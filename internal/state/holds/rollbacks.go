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
	// Before is the desired commit that Commit replaced.
	Commit, Before *gitstate.Snapshot
	// Target is the commit that it restored, which may be abbreviated.
	Target, Reason string
	// Units are the Units that the rollback changed.
	Units []string
}

// RollbacksSince returns the rollbacks on a desired branch after one of its commits, newest first.
func RollbacksSince(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot, since string) ([]Rollback, error) {
	found, err := findRollbacks(ctx, store.History, head.Revision(), since, math.MaxInt)
	if err != nil {
		return nil, err
	}
	return readRollbacks(ctx, store, found)
}

// RecentRollbacks returns at most recentRollbacks, and searches recentCommits. One request fetches that many commits without their files.
const (
	recentRollbacks = 50
	recentCommits   = 4000
)

// RecentRollbacks returns the last rollbacks of a desired branch, newest first.
func RecentRollbacks(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot) ([]Rollback, error) {
	found, err := findRollbacks(ctx, store.History, head.Revision(), "", recentCommits)
	if err != nil {
		return nil, err
	}
	return readRollbacks(ctx, store, found[:min(len(found), recentRollbacks)])
}

// findRollbacks returns the rollbacks among the last commits of head that follow since. It reads only their messages.
func findRollbacks(ctx context.Context, history *gitstate.History, head, since string, commits int) (found []gitstate.Header, err error) {
	for at := head; commits > 0 && at != since; commits-- {
		c, err := history.HeaderIn(ctx, head, at)
		if err != nil {
			return nil, fmt.Errorf("look for rollbacks at %.12s: %w", at, err)
		}
		if len(c.Parents) == 0 {
			break
		}
		if len(c.Parents) == 1 && rollbackSubject.MatchString(c.Message) {
			found = append(found, c)
		}
		at = c.Parents[len(c.Parents)-1] // a merge's last parent is the candidate
	}
	return found, nil
}

// RollbackBetween returns the rollback that led from a desired commit to the next, directly or by a merge. It returns nil for any other
// change.
func RollbackBetween(ctx context.Context, store *gitstate.Store, before, after *gitstate.Snapshot) (_ *Rollback, err error) {
	change := after
	if parents := after.Parents(); len(parents) > 1 {
		if change, err = store.History.Commit(ctx, parents[len(parents)-1]); err != nil {
			return nil, err
		}
	}
	subject := rollbackSubject.FindStringSubmatch(change.Subject())
	if subject == nil {
		return nil, nil
	}
	return &Rollback{Commit: change, Before: before, Target: subject[2], Reason: reasonOf(change), Units: observed.ChangedUnits(before, after)}, nil
}

// Restores reports whether the rollback's target is a commit, or the candidate that this commit merged.
func (r Rollback) Restores(commit *gitstate.Snapshot) bool {
	parents := commit.Parents()
	mergesTarget := len(parents) > 1 && strings.HasPrefix(parents[len(parents)-1], r.Target)
	return mergesTarget || strings.HasPrefix(commit.Revision(), r.Target)
}

// readRollbacks fetches rollback commits and their parents in one request, and compares them.
func readRollbacks(ctx context.Context, store *gitstate.Store, commits []gitstate.Header) (rollbacks []Rollback, err error) {
	var revisions []string
	for _, c := range commits {
		revisions = append(revisions, c.Revision, c.Parents[0])
	}
	store.Remote.Prefetch(ctx, revisions)
	for _, c := range commits {
		r := Rollback{Target: rollbackSubject.FindStringSubmatch(c.Message)[2]}
		if r.Commit, err = store.SourceSnapshot(ctx, c.Revision); err != nil {
			return nil, err
		}
		if r.Before, err = store.SourceSnapshot(ctx, c.Parents[0]); err != nil {
			return nil, err
		}
		r.Reason = reasonOf(r.Commit)
		r.Units = observed.ChangedUnits(r.Before, r.Commit)
		rollbacks = append(rollbacks, r)
	}
	return rollbacks, nil
}
