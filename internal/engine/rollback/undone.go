package rollback

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// AlreadyRuns reports whether a rollback to a desired commit would change nothing that runs, because drivers have undone the failed release
// themselves. It would if the release has reached another of the selected Units.
func (op *Operation) AlreadyRuns(ctx context.Context, view *environment.View, s Selection) bool {
	target, err := op.Environments.Store.SourceSnapshot(ctx, s.ToDesiredRevision)
	if err != nil {
		return false
	}
	wasUndone := func(name string) bool {
		attempt, _ := view.State.Attempt(name) // the Unit's status reports an invalid one
		return attempt.WasUndone()
	}
	runsOtherVersion := func(name string) bool {
		restored := observed.UnitIn(target, name)
		if restored == nil || wasUndone(name) { // a rollback keeps a Unit that is newer than its target
			return false
		}
		if kind, _ := resource.UnitKindOf(restored.Kind); len(kind.Artifacts) > 0 { // a build changes nothing that runs
			return false
		}
		attempt, _ := view.State.Attempt(name)
		receipt, _ := view.State.Receipt(name)
		return attempt.Invalidates() || receipt == nil || receipt.UnitBlob != target.BlobID(view.State.Unit(name).Path)
	}
	selected := slices.DeleteFunc(view.State.Names(), func(name string) bool { return !s.covers(name) })
	return slices.ContainsFunc(selected, wasUndone) && !slices.ContainsFunc(selected, runsOtherVersion)
}
