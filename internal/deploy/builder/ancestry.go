package builder

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An ancestry compares the source commit of a run with other commits.
type ancestry struct {
	reader   *Reader
	revision string
	known    map[string]bool // caches contains
}

func (r *Reader) newAncestry(revision string) ancestry {
	return ancestry{reader: r, revision: revision, known: map[string]bool{}}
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
	return a.reader.precedes(ctx, a.revision, other)
}

// contains reports whether a commit is an ancestor of the run's. It reports false if the commit no longer exists.
func (a ancestry) contains(ctx context.Context, other string) (bool, error) {
	if _, known := a.known[other]; !known {
		within, err := a.reader.Store.History.IsAncestor(ctx, other, a.revision)
		if err != nil && (environment.IsReadFailure(err) || ctx.Err() != nil) {
			return false, err
		}
		a.known[other] = err == nil && within
	}
	return a.known[other], nil
}

// precedes reports whether ours is a proper ancestor of other. It reports false if a commit no longer exists.
func (r *Reader) precedes(ctx context.Context, ours, other string) (bool, error) {
	if other == "" || other == ours {
		return false, nil
	}
	newer, err := r.Store.History.IsAncestor(ctx, ours, other)
	if environment.IsReadFailure(err) || ctx.Err() != nil {
		return false, err
	}
	return err == nil && newer, nil
}
