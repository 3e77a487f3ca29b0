package rollback

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// resolveTarget returns the state that a selection names with a tag, a source commit or "previous". It returns any other
// revision unchanged. A rollback calls it once, so that a retried publication restores the same state.
func (op *Operation) resolveTarget(ctx context.Context, view *environment.View, r Request) (history.Previous, error) {
	s := r.Selection
	store, head := op.Environments.Store, view.Desired.Revision()
	search := releaselookup.Search{Reader: op.Apply.Builder, View: view, Names: slices.Concat(s.Stacks, s.Units)}
	if s.ToDesiredRevision == releaselookup.Previous {
		if commit, err := store.ResolveIn(ctx, head, releaselookup.Previous); err == nil { // a ref with that name
			return history.Previous{Revision: commit}, nil
		}
		previous, err := search.PreviousState(ctx, r.Repeated)
		if err != nil {
			return previous, preferUnknownName(view, s, err)
		}
		return previous, nil
	}
	name, isRelease := releaselookup.Parse(ctx, store, head, s.ToDesiredRevision)
	if !isRelease {
		return history.Previous{Revision: s.ToDesiredRevision}, nil
	}
	revision, err := search.Find(ctx, name)
	if revision != head {
		return history.Previous{Revision: revision}, preferUnknownName(view, s, err)
	}
	if previous, _ := op.newWalk(view, s).Previous(ctx, false); previous.Repeats != nil { // the rollback to that release is not deployed
		return history.Previous{Revision: previous.Revision}, nil
	}
	return history.Previous{}, &alreadyRunsError{environment: view.Environment, release: name.Text}
}

// An alreadyRunsError refuses a rollback to the present release.
type alreadyRunsError struct{ environment, release string }

func (e *alreadyRunsError) Error() string {
	return fmt.Sprintf("%s already runs %s: there is nothing to roll back; choose an earlier release", e.environment, e.release)
}

// preferUnknownName replaces the error of a failed search if the selection has a misspelled name. That is not checked before the search,
// because a rollback may name a deleted Unit.
func preferUnknownName(view *environment.View, s Selection, err error) error {
	if err == nil {
		return nil
	}
	_, unknown := workset.Named(view, s.Units, s.Stacks)
	return cmp.Or(unknown, err)
}
