package status

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// An adviser chooses the next step for the rows of a board. It judges by the state that a row shows, and by what would stop a plain
// converge: a blocked plan, a lease, a hold, a change gate or a missing promotion. The effect of a hold comes from the outlook.
type adviser struct {
	reader   *Reader
	view     *environment.View
	outlook  outlook
	graph    *selection.Graph
	leases   map[string]inspect.LockedUnit
	removals *undeclared.Set
	// proposed has the open candidate branch that changes each Unit.
	proposed map[string]string
	// back is the result of returnToSource.
	back report.Advice
}

// newAdviser needs the outlook of all Units, because a hold on one can stop the others.
func (r *Reader) newAdviser(ctx context.Context, view *environment.View, o outlook, leases map[string]inspect.LockedUnit) *adviser {
	a := &adviser{reader: r, view: view, outlook: o, graph: selection.OfState(view.State), leases: leases, proposed: map[string]string{},
		removals: undeclared.Find(ctx, r.Environments, view, nil)}
	a.back = r.returnToSource(ctx, view, o.undeployed)
	if !view.Gated() || r.Environments.Offline {
		return a
	}
	candidates, _ := publish.OpenCandidates(ctx, r.Environments.Store, view) // proposing again finds them too
	for _, c := range candidates {
		for _, name := range c.Units {
			a.proposed[name] = c.Ref
		}
	}
	return a
}

// forUnit returns the advice for a row whose flags are complete.
func (a *adviser) forUnit(ctx context.Context, row *report.UnitOverview) report.Advice {
	if withdrawal := a.withdrawal(ctx, row.Unit); withdrawal != nil {
		return report.Advice{Step: report.StepWithdraw, Remedy: withdrawal}
	}
	switch {
	case row.State == report.Invalid:
		return report.Advice{Step: report.StepRepair}
	case row.Has(report.FlagLocked, report.FlagRunning):
		return report.Advice{Step: report.StepUnlock}
	case row.Failure != nil && !a.view.Origins().Hold(row.Unit).RolledBack && a.removals.Has(ctx, row.Unit):
		return report.Advice{Step: report.StepWithdraw, Remedy: a.removals.Deletion(ctx, row.Unit)}
	case row.Has(report.FlagPending) && a.hasLockedProducer(row.Unit):
		return report.Advice{Step: report.StepAwaitProducers}
	case row.Has(report.FlagPending) && a.view.Origins().Hold(row.Unit).RolledBack:
		return a.convergeAll(report.StepDeployRollback, row.Unit)
	case row.Has(report.FlagPending):
		return a.run(row.Unit)
	case a.proposed[row.Unit] != "":
		return report.Advice{Step: report.StepMerge, Object: a.proposed[row.Unit]}
	case row.Has(report.FlagBlocked) && (row.Has(report.FlagHeld) || !row.Has(report.FlagUndeployed)): // a push replaces the blocked plan
		return a.convergeSelected(report.StepApprove, row.Unit)
	case row.NeedsOperator():
		return a.afterFailure(ctx, row)
	case row.Has(report.FlagUndeployed) && a.view.State.Blocks[row.Unit] == "":
		return a.apply(row.Unit)
	case row.State == report.Wait:
		return a.forWaiting(row)
	case row.Has(report.FlagBehind), a.outlook.holdsBack(row.Unit):
		return a.promote(row.Unit)
	}
	return report.Advice{}
}

// forEnvironment returns the advice for the errors and changes of an outlook, which need not belong to a row.
func (a *adviser) forEnvironment(o outlook) report.Advice {
	switch {
	case o.undeployed != nil && o.undeployed.Error != "":
		return report.Advice{Step: report.StepCorrectDocuments}
	case len(a.outlook.applying.Causes()) > 0, len(a.proposed) > 0: // the rows have the selection or the candidate
		return report.Advice{}
	case o.promotion != nil && len(o.promotion.Changes) > 0:
		return a.promote(o.promotion.Changes[0].Unit)
	case o.undeployed != nil && len(o.undeployed.Changes) == 0:
		return a.back
	}
	return report.Advice{}
}

// testsOf returns the Units that rerun after a row's Unit, if its advice is a converge with a selection. It omits those that a hold stops.
func (a *adviser) testsOf(row *report.UnitOverview) []string {
	if !slices.Contains([]report.Step{report.StepApprove, report.StepRunHeld, report.StepRetry, report.StepApplyFree}, row.Advice.Step) {
		return nil
	}
	return slices.DeleteFunc(a.graph.WithTests([]string{row.Unit}), func(name string) bool {
		return name == row.Unit || len(a.heldWith(a.outlook.applying, name)) > 0
	})
}

// withdrawal returns the operation that stops managing an existing Unit whose document was removed before its first deployment, or nil.
func (a *adviser) withdrawal(ctx context.Context, unit string) *remedy.Remedy {
	if !planreview.Unadopted(a.view.State, unit) {
		return nil
	}
	files, err := undeclared.UnitFiles(a.reader.Environments, a.view.Scope)
	if err != nil {
		return nil // never suggest a deletion because a directory is unreadable
	}
	root, removed := undeclared.Unauthored(a.view.State, unit, undeclared.Authored(ctx, a.reader.Environments, a.view, files))
	if u := a.view.State.Unit(unit); u.Metadata.Deletion != nil {
		root, removed = undeclared.Target{Kind: "Unit", Name: unit, UID: u.Metadata.UID}, true
	}
	if !removed {
		return nil
	}
	return root.Deletion(a.view.Environment, remedy.StopManaging)
}

func (a *adviser) hasLockedProducer(unit string) bool {
	return len(a.leases) > 0 && slices.ContainsFunc(a.graph.WithProducers([]string{unit}), func(name string) bool {
		lease, leased := a.leases[name]
		return leased && !lease.Report.Ended
	})
}

// run returns the step that deploys the published work of a Unit. A manual hold on the Unit or on a producer stops a converge without names.
func (a *adviser) run(unit string) report.Advice {
	if len(a.view.Holds) == 0 || !hasManualHold(a.view, a.graph.WithProducers([]string{unit})) {
		return a.convergeAll(report.StepRun, unit)
	}
	return a.convergeSelected(report.StepRunHeld, unit)
}

// hasManualHold reports whether a manual hold covers one of some Units.
func hasManualHold(view *environment.View, units []string) bool {
	return slices.ContainsFunc(units, func(name string) bool { return len(view.Origins().Hold(name).Manual) > 0 })
}

// convergeAll returns a step whose converge has no selection, and does the published work of a Unit.
func (a *adviser) convergeAll(step report.Step, unit string) report.Advice {
	return report.Advice{Step: step, WithoutDocuments: a.outlook.applying.Stops(unit)}
}

// convergeSelected is convergeAll for a converge that selects the Unit, which the holds of unrelated Units do not stop.
func (a *adviser) convergeSelected(step report.Step, unit string) report.Advice {
	return report.Advice{Step: step, WithoutDocuments: len(a.heldWith(a.outlook.applying, unit)) > 0}
}

// apply returns the step that brings a Unit's documents to the desired branch.
func (a *adviser) apply(unit string) report.Advice {
	switch holdEffect := a.outlook.applying; {
	case holdEffect.Spares(unit):
		return report.Advice{Step: report.StepApplyFree}
	case holdEffect.Stops(unit):
		return a.lift(holdEffect, unit)
	case a.outlook.undeployed != nil && a.outlook.undeployed.Error != "":
		return report.Advice{Step: report.StepCorrectDocuments}
	case a.view.Gated():
		return report.Advice{Step: report.StepPropose}
	case a.back.Step != 0:
		return a.back
	}
	return report.Advice{Step: report.StepApply}
}

// promote returns the step that releases a Unit from the source environment.
func (a *adviser) promote(unit string) report.Advice {
	p, holdEffect := a.outlook.promotion, a.outlook.promoting
	switch {
	case holdEffect.Stops(unit) && !holdEffect.Spares(unit):
		return a.lift(holdEffect, unit)
	case len(p.Unclean) > 0, a.outlook.leftOut.Has(unit), len(p.Changes)+len(p.Held) == 0 && p.Error == "":
		return report.Advice{Step: report.StepDeploySource, Object: p.Source}
	case p.Error != "":
		return report.Advice{Step: report.StepCorrectPromotion}
	case holdEffect.Spares(unit):
		return report.Advice{Step: report.StepPromoteFree, Object: p.Source}
	}
	return report.Advice{Step: report.StepPromote, Object: p.Source}
}

// heldWith returns the causes of a hold effect that a selection of a Unit includes: the Unit itself, its service, and the producers
// that it brings.
func (a *adviser) heldWith(holdEffect guard.HoldEffect, unit string) []string {
	causes := holdEffect.Causes()
	if len(causes) == 0 {
		return nil
	}
	together := slices.Concat(a.graph.ServiceOf(unit).Units, a.graph.UndeclaredProducers([]string{unit}))
	return slices.DeleteFunc(causes, func(name string) bool {
		return name != unit && resource.StackOf(name) != unit && !slices.Contains(together, name) // unit may be a new Stack
	})
}

// lift returns the step that ends the holds which stop a Unit: its own, or else those of the service that it waits with, or else all
// that cause the hold effect.
func (a *adviser) lift(holdEffect guard.HoldEffect, unit string) report.Advice {
	causes := a.heldWith(holdEffect, unit)
	if len(causes) == 0 {
		causes = holdEffect.Behind(unit)
	}
	if len(causes) == 0 {
		causes = holdEffect.Causes()
	}
	freezing := a.view.Origins().Freezing(causes)
	if len(freezing) == 0 { // the Unit only follows a service that is left out for another reason
		return report.Advice{}
	}
	return report.Advice{Step: report.StepLift, Remedy: new(freezing.Remedy())}
}

// holdsBack reports whether a hold keeps a change of a Unit out of the next promotion.
func (o outlook) holdsBack(unit string) bool {
	return o.promotion != nil && slices.ContainsFunc(o.promotion.Held, func(change report.UnitChange) bool {
		return change.Unit == unit || change.Unit == resource.StackOf(unit)
	})
}

// changes returns the pushed changes and those that wait for a promotion.
func (o outlook) changes() (changes []report.UnitChange) {
	if o.undeployed != nil {
		changes = append(changes, o.undeployed.Changes...)
	}
	if o.promotion != nil {
		changes = slices.Concat(changes, o.promotion.Changes, o.promotion.Held)
	}
	return changes
}
