package apply

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// besideLeases takes the leased Units out of what a candidate changes. A plain apply is refused then: its caller asked for
// all of it. A convergence publishes the rest and reports those Units as waiting; its next run changes them.
func (a *Applier) besideLeases(ctx context.Context, view *environment.View, pinned map[string]*gitstate.Snapshot,
	c *desired.Candidate) ([]gitstate.Edit, error) {
	if a.Kept == nil { // what a candidate has kept once, it keeps when the push is repeated
		a.Kept, a.Stuck = map[string]string{}, map[string]bool{}
	}
	edits := c.Edits()
	leases, err := a.svc.Runner.LeasesOver(ctx, a.Scope, pinned, view.Desired, view.Observed, editedUnits(edits))
	if err != nil || len(leases) == 0 {
		return edits, err
	}
	for name, l := range leases {
		a.Kept[name], a.Stuck[name] = a.svc.Runner.HeldReason(ctx, a.Scope, l, ""), a.svc.Runner.Stuck(ctx, l)
		if a.KeepLeased {
			c.Keep(name)
		}
	}
	if !a.KeepLeased {
		return nil, &runner.LeasedError{Ref: a.Scope.Refs.Desired, Reasons: a.Kept}
	}
	return c.Edits(), nil
}

// tellKept says of each leased Unit, once a run, that its change was held back.
func (a *Applier) tellKept() {
	for _, name := range slices.Sorted(maps.Keys(a.Kept)) {
		if word := "HELD " + name; a.Reported[word] == "" {
			a.Reported[word] = a.Kept[name]
			a.svc.Report.Emit(report.Note{Word: "HELD",
				Text: name + ": its change is held back, and the next run publishes it: " + a.Kept[name]})
		}
	}
}

// editedUnits are the qualified names of the Units whose documents the edits touch, sorted.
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

// RefuseLeased refuses edits of Units that somebody holds.
func (svc *Service) RefuseLeased(ctx context.Context, view *environment.View, heads map[string]*gitstate.Snapshot,
	edits []gitstate.Edit) error {
	leases, err := svc.Runner.LeasesOver(ctx, view.Scope, heads, view.Desired, view.Observed, editedUnits(edits))
	if err != nil || len(leases) == 0 {
		return err
	}
	refusal := &runner.LeasedError{Ref: view.Refs.Desired, Reasons: map[string]string{}}
	for name, l := range leases {
		refusal.Reasons[name] = svc.Runner.HeldReason(ctx, view.Scope, l, "")
	}
	return refusal
}
