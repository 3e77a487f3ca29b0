package rollback

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/release"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// resolveTarget returns the desired commit that a selection names with a tag, a source commit or "previous". It returns any other
// revision unchanged. A rollback calls it once, so that a retried publication restores the same state.
func (op *Operation) resolveTarget(ctx context.Context, view *environment.View, r Request) (string, error) {
	s := r.Selection
	store, head := op.Environments.Store, view.Desired.Revision()
	search := release.Search{Reader: op.Apply.Builder, View: view, Names: slices.Concat(s.Stacks, s.Units)}
	if s.ToDesiredRevision == release.Previous {
		if commit, err := store.ResolveIn(ctx, head, release.Previous); err == nil { // a ref with that name
			return commit, nil
		}
		revision, err := search.Previous(ctx)
		if err != nil {
			return "", preferUnknownName(view, s, err)
		}
		return revision, op.checkNeighbors(ctx, view, r, revision)
	}
	name, isRelease := release.Parse(ctx, store, head, s.ToDesiredRevision)
	if !isRelease {
		return s.ToDesiredRevision, nil
	}
	revision, err := search.Find(ctx, name)
	if revision == head {
		return "", fmt.Errorf("%s already runs %s: there is nothing to roll back; choose an earlier release", view.Environment, name.Text)
	}
	return revision, preferUnknownName(view, s, err)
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
