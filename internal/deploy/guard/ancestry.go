package guard

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An ancestry compares the source commit of a run with other commits.
type ancestry struct {
	history  *gitstate.History
	revision string
	known    map[string]bool // caches contains
}

func newAncestry(history *gitstate.History, revision string) ancestry {
	return ancestry{history: history, revision: revision, known: map[string]bool{}}
}

// isOlderThan reports whether the run's commit is a proper ancestor of another commit. A lost commit is not newer.
func (a ancestry) isOlderThan(ctx context.Context, other string) (bool, error) {
	if other == "" || other == a.revision {
		return false, nil
	}
	forward, err := a.contains(ctx, other)
	if err != nil || forward {
		return false, err
	}
	return precedes(ctx, a.history, a.revision, other)
}

// contains reports whether a commit is an ancestor of the run's. It reports false if the commit no longer exists.
func (a ancestry) contains(ctx context.Context, other string) (bool, error) {
	if _, known := a.known[other]; !known {
		within, err := a.history.IsAncestor(ctx, other, a.revision)
		if err != nil && (environment.IsReadFailure(err) || ctx.Err() != nil) {
			return false, err
		}
		a.known[other] = err == nil && within
	}
	return a.known[other], nil
}

// precedes reports whether ours is a proper ancestor of other. It reports false if a commit no longer exists.
func precedes(ctx context.Context, history *gitstate.History, ours, other string) (bool, error) {
	if other == "" || other == ours {
		return false, nil
	}
	newer, err := history.IsAncestor(ctx, ours, other)
	if environment.IsReadFailure(err) || ctx.Err() != nil {
		return false, err
	}
	return err == nil && newer, nil
}
