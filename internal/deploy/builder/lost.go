package builder

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// isLost reports whether a commit no longer exists. It returns an error if the remote cannot be read, and false for "".
func (r *Reader) isLost(ctx context.Context, revision string) (bool, error) {
	if revision == "" {
		return false, nil
	}
	_, err := r.Store.SourceSnapshot(ctx, revision)
	if errors.Is(err, gitstate.ErrNoCommit) {
		return true, nil
	}
	return false, err
}

// anyLost is isLost for several commits.
func (r *Reader) anyLost(ctx context.Context, revisions ...string) (bool, error) {
	for _, revision := range revisions {
		if lost, err := r.isLost(ctx, revision); lost || err != nil {
			return lost, err
		}
	}
	return false, nil
}

// withoutLost returns those of the named Units whose promoted documents can be built again, and warns of the others. A build needs the
// commits of the Unit's document and files, and last, the commit of the last promotion.
func (r *Reader) withoutLost(ctx context.Context, view *environment.View, last string, names []string) ([]string, error) {
	var readable, unreadable []string
	for _, name := range names {
		from, err := view.Origins().Of(name)
		if err != nil {
			return nil, err
		}
		switch lost, err := r.anyLost(ctx, last, from.Document, from.Files); {
		case err != nil:
			return nil, fmt.Errorf("read the promoted document of %s: %w", name, err)
		case lost:
			unreadable = append(unreadable, name)
		default:
			readable = append(readable, name)
		}
	}
	if len(unreadable) > 0 {
		r.Log.Emit(report.Explain("a promoted commit no longer exists, so new values may not reach %s", report.Names(unreadable)).
			Advising("promote again").Problem(report.Warning))
	}
	return readable, nil
}

// sourceLost reports whether the commit from which a Stack's Unit would be built no longer exists. That is its promoted commit, or
// else the declared one.
func (e Expansion) sourceLost(ctx context.Context, unit, declared string) (bool, error) {
	return e.builder.reader.isLost(ctx, cmp.Or(e.promotedUnits.Unit(unit).Revision, declared))
}
