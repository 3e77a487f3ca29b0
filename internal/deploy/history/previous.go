package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Previous is the state that the word "previous" names.
type Previous struct {
	// Revision is its desired commit, or "" if there is none.
	Revision string
	// Repeats is the rollback that has restored it already, or nil.
	Repeats *holds.Rollback
}

// Previous returns the newest state in which the selection was deployed in another version than the present one, and that was not rolled
// back.
//
// If a rollback has given the selection its present version, Previous returns that rollback's target while it is not deployed. Repeating
// the command, for example with an approval code, then finishes the rollback instead of going back further. For a request that is known to
// be repeated, it does so even after the deployment.
func (w *Walk) Previous(ctx context.Context, repeated bool) (Previous, error) {
	return w.previous(ctx, func(undo rollback, selected, pending []string) bool {
		return repeated || w.isUndeployed(ctx, undo, selected, pending)
	})
}

// BeforeRestored is Previous for a selection whose rollback cannot be deployed. It goes back further than that rollback.
func (w *Walk) BeforeRestored(ctx context.Context) (Previous, error) {
	return w.previous(ctx, func(rollback, []string, []string) bool { return false })
}

// previous implements both. repeats reports whether the result is the target of the rollback that has produced the present version.
func (w *Walk) previous(ctx context.Context, repeats func(undo rollback, selected, pending []string) bool) (previous Previous, err error) {
	now := w.present
	selected := w.scope.Named(now.State)
	var pending []string // the Units that are not deployed in the present version
	var oldest *State    // the state since which the selection has had that version
	var left bool        // the walk has passed that state
	var undo *rollback   // the rollback that produced that state, if any
	err = w.Each(ctx, func(at *State) (more bool, err error) {
		named := w.scope.Named(at.State)
		if len(named) == 0 && len(selected) > 0 { // the service did not exist yet
			return false, nil
		}
		if oldest == nil {
			if pending, err = w.Undeployed(ctx, at, selected); err != nil {
				return false, err
			}
		}
		if undo != nil && undo.Restores(at.Commit) { // it has kept the newer Units, and so would a second rollback
			selected = slices.DeleteFunc(selected, func(name string) bool { return w.unitIn(at, name) == nil })
		}
		if len(w.changed(ctx, at, now, lists.Union(named, selected))) == 0 {
			oldest = at
			pending, err = w.stillPending(ctx, at, selected, pending)
			return err == nil, err
		}
		if !left {
			left = true
			undo = w.rollbackThatProduced(oldest)
			if undo != nil && repeats(*undo, selected, pending) {
				previous = Previous{Revision: undo.Target, Repeats: &undo.Rollback}
				return false, nil
			}
		}
		if rollback, _ := w.RolledBack(ctx, at, named); rollback != nil {
			return true, nil
		}
		undeployed, err := w.Undeployed(ctx, at, named)
		if len(undeployed) == 0 {
			previous.Revision = at.Commit.Revision()
		}
		return previous.Revision == "", err
	})
	return previous, err
}

// isUndeployed reports whether the rollback of a selection has work left. Receipts alone do not show that: if the release has failed too,
// the restored document still has the Receipt of its first deployment. Units that the selection does not reach do not count.
func (w *Walk) isUndeployed(ctx context.Context, r rollback, selected, pending []string) bool {
	now := w.present
	reached := lists.Union(now.Graph.WithProducers(selected), now.Graph.Deployment(selected))
	return slices.ContainsFunc(r.Units, func(name string) bool {
		if slices.Contains(pending, name) {
			return true
		}
		name = w.renames.Of(name)
		u := w.unitIn(now, name)
		if u == nil || !slices.Contains(reached, name) || len(w.changed(ctx, r.result, now, []string{name})) > 0 {
			return false
		}
		attempt, _ := now.Attempt(name) // the Unit's status reports an invalid record
		return attempt.Invalidates() || !w.comparer(u, now, reached).Same(ctx, w.history.Running(ctx, name), VersionOf(u.Unit))
	})
}

// stillPending returns the pending Units of the present version, or nil if the visited state has deployed that version. A later value from
// a producer then waits, but not the version itself.
func (w *Walk) stillPending(ctx context.Context, at *State, selected, pending []string) ([]string, error) {
	if len(pending) == 0 {
		return nil, nil
	}
	undeployed, err := w.Undeployed(ctx, at, selected)
	if len(undeployed) == 0 {
		return nil, err
	}
	return pending, err
}

// ChangedSince returns the selected Units that have another version than at a desired commit, sorted. It visits no state.
func (w *Walk) ChangedSince(ctx context.Context, commit *gitstate.Snapshot) ([]string, error) {
	now := w.present
	then, err := observed.Next(now.State, observed.PlaneOf(now.Desired.Ref, commit), now.Observed)
	if err != nil {
		return nil, err
	}
	return w.changed(ctx, NewState(commit, then), now, w.scope.Named(now.State)), nil
}

// rollbackThatProduced returns the visited rollback whose result is the given state, or nil.
func (w *Walk) rollbackThatProduced(result *State) *rollback {
	for _, r := range w.rollbacks {
		if r.result == result {
			return &r
		}
	}
	return nil
}
