package startpolicy

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A hold keeps new documents off the desired branch. A document that was published earlier is there already, as after a cancelled job,
// so a manual hold also keeps it from starting, unless a person asks for that.

// onHold returns the verdict on a ready Unit that no failure stops.
func (r Rules) onHold(ctx context.Context, view *environment.View, name string) (Decision, error) {
	if len(view.Origins().Hold(name).Manual) == 0 || r.isRequested(view, name) || r.request.overridesHold(view.State, name) {
		return Start, nil
	}
	u := view.State.Unit(name)
	if u.Metadata.Deletion != nil || u.DeliveredExternally() { // an observer installs nothing
		return Start, nil
	}
	receipt, err := view.State.LastReceipt(name)
	if err != nil {
		return Start, err
	}
	if receipt == nil {
		return Frozen, nil
	}
	if receipt.Current(u.Blob) || r.followsRollback(ctx, view, u, receipt.Receipt) {
		return Start, nil
	}
	return Frozen, nil
}

// overridesHold reports whether a person has asked for the published change of a Unit. An approval asks only for its own Units and
// their consumers.
func (r Request) overridesHold(state *observed.State, name string) bool {
	if len(r.Approved) == 0 {
		return r.Trigger == Manual || r.Trigger == Rerun
	}
	return slices.Contains(selection.OfState(state).Deployment(r.Approved), name)
}

// followsRollback reports whether a Unit's document differs from that of its Receipt only in values that a rollback has brought.
func (r Rules) followsRollback(ctx context.Context, view *environment.View, u *observed.Unit, receipt *resource.Receipt) bool {
	origins := view.Origins()
	rolledBack := slices.DeleteFunc(origins.Frozen(), func(name string) bool { return !origins.Hold(name).RolledBack })
	reached := selection.OfState(view.State).Deployment(rolledBack)
	if !slices.Contains(reached, u.Name) {
		return false
	}
	restored := slices.DeleteFunc(slices.Clone(origins.Recorded(u)), func(ref *expression.Reference) bool {
		return !ref.ReadsProducer() || !slices.Contains(reached, ref.Unit)
	})
	deployed := r.repository.UnitAt(ctx, receipt.DesiredRevision, receipt.Subject.QualifiedName)
	compare := history.Comparer{Files: r.files, Environment: view.Environment, References: restored}
	return compare.Same(ctx, history.VersionOf(deployed), history.VersionOf(u.Unit))
}
