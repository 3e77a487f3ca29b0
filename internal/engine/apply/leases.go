package apply

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Lock describes the lease that keeps a Unit from being changed.
type Lock struct {
	Reason string
	// Stuck is set if only an operator can release the lease.
	Stuck bool
}

// unlockedEdits returns the edits of a candidate that leases allow. Unless KeepLeased is set, one locked Unit refuses all.
func (a *Applier) unlockedEdits(ctx context.Context, view *environment.View, pinned map[string]*gitstate.Snapshot,
	c *desired.Candidate) ([]gitstate.Edit, error) {
	if !a.KeepLeased {
		return c.Edits(), a.svc.refuseLeased(ctx, view, pinned, c.Edits())
	}
	all, err := a.svc.Runner.Leases.Blocking(ctx, a.Scope, pinned, view.Desired, view.Observed, editedUnits(c.Edits()))
	for name, l := range all {
		a.Locked[name] = Lock{Reason: a.svc.Runner.Leases.Reason(ctx, a.Scope, l, ""), Stuck: a.svc.Runner.Leases.Stuck(ctx, l)}
		c.Keep(name)
	}
	return slices.DeleteFunc(c.Edits(), func(e gitstate.Edit) bool {
		return e.Path == resource.ApprovalPath && a.Chain != nil && len(a.Locked) > 0 // the chain is not complete yet
	}), err
}

// reportLocked logs each locked Unit once per run.
func (a *Applier) reportLocked() {
	for _, name := range slices.Sorted(maps.Keys(a.Locked)) {
		if !a.loggedLocks[name] {
			a.loggedLocks[name] = true
			a.Emit(report.Notef("HELD", "%s: it is locked by a lease, so the next run publishes its change: %s", name, a.Locked[name].Reason))
		}
	}
}

// editedUnits returns the qualified names of the Units whose documents the edits touch, sorted.
func editedUnits(edits []gitstate.Edit) []string {
	var out []string
	for _, edit := range edits {
		for _, collection := range []string{resource.UnitsPath, resource.CleanupPath} {
			if name, ok := resource.QualifiedNameOf(edit.Path, collection); ok {
				out = append(out, name)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// refuseLeased refuses edits of Units that a lease locks.
func (svc *Service) refuseLeased(ctx context.Context, view *environment.View, heads map[string]*gitstate.Snapshot,
	edits []gitstate.Edit) error {
	all, err := svc.Runner.Leases.Blocking(ctx, view.Scope, heads, view.Desired, view.Observed, editedUnits(edits))
	if err != nil || len(all) == 0 {
		return err
	}
	refusal := &leases.LeasedError{Ref: view.Refs.Desired, Reasons: map[string]string{}}
	for name, l := range all {
		refusal.Reasons[name] = svc.Runner.Leases.Reason(ctx, view.Scope, l, "")
	}
	return refusal
}
