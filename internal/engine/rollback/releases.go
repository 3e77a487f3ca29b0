package rollback

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Releases returns up to limit releases of the selection of a request, newest first. The selection may name deleted Units and Stacks.
func (op *Operation) Releases(ctx context.Context, r Request, limit int) ([]releasenotes.Event, error) {
	view, err := op.Environments.View(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	if err := view.RequireDesired(); err != nil {
		return nil, err
	}
	events, err := op.Timeline.Releases(ctx, view, op.newWalk(view, r.Selection), limit)
	if err == nil && len(events) == 0 {
		_, err = workset.Named(view, r.Units, r.Stacks)
	}
	return events, err
}

// newWalk starts a walk through the releases of a selection.
func (op *Operation) newWalk(view *environment.View, s Selection) *history.Walk {
	scope := history.Scope(slices.Concat(s.Units, s.Stacks)).WithFormerNames(view.State)
	return history.New(op.Environments.Store, view.State, view.Cache).Walk(view.Desired, scope, op.Apply.Builder.NewComparer())
}
