package rollback

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/release"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// checkNeighbors refuses the previous state of a group if it would take back the release of a neighbor, and none of the named service.
// revision is that state.
func (op *Operation) checkNeighbors(ctx context.Context, view *environment.View, r Request, revision string) error {
	if len(r.Group.Neighbors) == 0 {
		return nil
	}
	target, err := op.Environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return err
	}
	changed, err := op.newWalk(view, r.Selection).ChangedSince(ctx, target)
	if err != nil {
		return err
	}
	isNeighbor := func(unit string) bool { return slices.Contains(r.Group.Neighbors, unit) }
	isMeant := func(unit string) bool { return !r.Group.OnlyConnects(unit) }
	if slices.ContainsFunc(changed, isMeant) || !slices.ContainsFunc(changed, isNeighbor) {
		return nil
	}
	refusal := report.Explain("the rollback would take back the last release of %s, and none of %s", report.Names(changed), report.Names(r.Group.Names))
	if alone := op.rollbackAlone(ctx, view, r); alone != nil {
		return refusal.Offering(*alone).Err()
	}
	return refusal.Advising("to roll back other Units, name them").Err()
}

// rollbackAlone returns the rollback of the named services without the rest of their groups, or nil if they have no earlier release.
func (op *Operation) rollbackAlone(ctx context.Context, view *environment.View, r Request) *remedy.Remedy {
	units := slices.DeleteFunc(slices.Clone(r.Units), r.Group.OnlyConnects)
	// "previous" would stop at a new output of a shared producer, so the remedy names the commit of the earlier release.
	search := release.Search{Reader: op.Apply.Builder, View: view.WithNamedServices(true), Names: slices.Concat(r.Stacks, units)}
	revision, err := search.Previous(ctx)
	if err != nil {
		return nil // the refusal is the command's error
	}
	return &remedy.Remedy{Operation: remedy.Rollback, Converges: true, Environment: view.Environment, Services: r.Stacks, Units: units,
		Revision: report.Abbreviate(revision), Reason: r.Reason}
}
