package deletion

import (
	"context"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// This file handles Units whose manifests another controller delivers. Their manifests leave the desired branch with them, and that
// controller may then prune the objects. So their resources can be kept only with a marker against pruning. Otherwise the user marks the
// Unit for deletion and confirms its teardown, which also works for one Unit of a Stack.

// checkNotPruned refuses to stop managing Units while another controller would prune one of their objects.
func (op *Operation) checkNotPruned(ctx context.Context, view *environment.View, units []*observed.Unit) error {
	for _, u := range units {
		if !u.DeliveredExternally() || op.Runner.Drivers.Materializer(u.Kind) == nil {
			continue
		}
		removal, err := op.Runner.ComparePublished(ctx, view, u, nil)
		if err != nil {
			return err
		}
		var pruned []string
		for _, r := range removal.Resources {
			if r.IsLoss() {
				pruned = append(pruned, r.Address)
			}
		}
		if len(pruned) > 0 {
			return report.Explain("the manifests of `%s` would be removed, and their controller may prune each object without the annotation %s",
				u.Name, removal.PruneMarker).Quoting(wording.Some(pruned, 3)).Offering(manualTeardown(view, u)...).
				Advising("do that only if no controller follows these manifests any more; otherwise deploy the annotation first").Err()
		}
	}
	return nil
}

// manualTeardown returns the operations that remove a Unit without its driver, in their order.
func manualTeardown(view *environment.View, u *observed.Unit) (steps []remedy.Remedy) {
	r := Request{Kind: "Unit", Name: u.Name, UID: u.Metadata.UID}
	if u.Metadata.Deletion == nil {
		steps = append(steps, r.remedy(view, remedy.Delete))
	}
	return append(steps, r.remedy(view, remedy.ConfirmTeardown))
}

// manualTeardownBlockers returns the dependents that keep a marked Unit from being finalized by hand. An external Unit that its Stack still
// declares is not kept by the Stack's other Units, because they could leave only with the Stack, and that would mark them for deletion.
func manualTeardownBlockers(state *observed.State, u *observed.Unit) []string {
	blockers := finalizer.Dependents(state, u.Name)
	roots, _ := state.Roots.All() // an unreadable Stack is among the blockers
	stack := roots.Stack(resource.StackOf(u.Name))
	isDeclared := stack != nil && stack.Metadata.Deletion == nil && stack.ProjectedUnits().Has(path.Base(u.Name))
	if !isDeclared || !u.DeliveredExternally() {
		return blockers
	}
	return slices.DeleteFunc(blockers, func(name string) bool { return resource.StackOf(name) == stack.Name })
}
