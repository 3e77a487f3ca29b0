package engine

import (
	"context"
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
func (a *applier) besideLeases(ctx context.Context, p *environment.View, pinned map[string]*gitstate.Snapshot,
	c *desired.Candidate) ([]gitstate.Edit, error) {
	if a.kept == nil { // what a candidate has kept once, it keeps when the push is repeated
		a.kept, a.stuck = map[string]string{}, map[string]bool{}
	}
	edits := c.Edits()
	leases, err := a.engine.effects.LeasesOver(ctx, a.Scope, pinned, p.Desired, p.Observed, editedUnits(edits))
	if err != nil || len(leases) == 0 {
		return edits, err
	}
	for name, l := range leases {
		a.kept[name], a.stuck[name] = a.engine.effects.HeldReason(ctx, a.Scope, l, ""), a.engine.effects.Stuck(ctx, l)
		if a.keepLeased {
			c.Keep(name)
		}
	}
	if !a.keepLeased {
		return nil, &runner.LeasedError{Ref: a.Scope.Refs.Desired, Reasons: a.kept}
	}
	return c.Edits(), nil
}

// tellKept says of each leased Unit, once a run, that its change was held back.
func (a *applier) tellKept() {
	for _, name := range sortedKeys(a.kept) {
		if word := "HELD " + name; a.told[word] == "" {
			a.told[word] = a.kept[name]
			a.engine.emit(report.Note{Word: "HELD",
				Text: name + ": its change is held back, and the next run publishes it: " + a.kept[name]})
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
