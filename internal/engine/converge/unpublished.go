package converge

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A rollback asks one question for its publication and the converge that follows. This file previews that converge.

// PossibleActions returns everything that a converge without documents may do once next, a successor of the view's state, is published.
// No candidate is built, so every consumer counts as one that may get new values.
func (op *Operation) PossibleActions(view *environment.View, next *observed.State, selection workset.Selection) ([]report.PlannedAction, error) {
	set := workset.Set{Selection: selection, State: next, Documents: &builder.Documents{}}
	acts, err := preview{view: view, next: set, precedesRollback: true}.actions(nil, op.Runner.Drivers)
	if err != nil {
		return nil, err
	}
	for _, name := range set.Covered() {
		listed := slices.ContainsFunc(acts, func(a report.PlannedAction) bool { return a.On == name })
		isConsumer := len(producersOf(next, name)) > 0 || next.Blocks[name] != ""
		if isConsumer && !listed && !marked(next.Unit(name)) {
			acts = append(acts, report.PlannedAction{Verb: report.MayApply, On: name})
		}
	}
	return acts, nil
}

// PlanActions plans the result of PossibleActions. The view after has the unpublished commit. The converge must be given the Shown.
func (op *Operation) PlanActions(ctx context.Context, view, after *environment.View,
	acts []report.PlannedAction) ([]report.UnitResult, *planreview.Shown, error) {
	policy, err := view.Rules.Policy()
	if err != nil {
		return nil, nil, err
	}
	a := op.Forecast.ApplierAfter(ctx, after)
	units := unitsToPlan(view, after.State, acts, observed.ChangedUnits(view.Desired, after.Desired))
	return op.plan(ctx, forecast.Deployment{View: view, After: after, Applier: a, Units: units, EqualInputs: runner.EqualInputs(policy.EqualInputs)})
}
