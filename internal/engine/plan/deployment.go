package plan

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Deployment is the work of a converge that has read its documents and is about to ask the user.
type Deployment struct {
	View *environment.View
	// After is set if the converge follows a rollback that is not published yet. It has that commit and its hold.
	After *environment.View
	// Applier is the one with which the converge publishes. It is nil if the desired branch is deployed as it is.
	Applier *apply.Applier
	// Units are those that the converge may run, in order. Reapplied are those of them that run although they are clean.
	Units, Reapplied []string
	EqualInputs      runner.EqualInputs
	// Shown receives the plans.
	Shown *review.Shown
}

// PlanDeployment returns the plans of the Units that have something to do, for the question of a converge. It runs no guard, because the
// converge has, and it reads other environments as they are deployed.
func (op *Operation) PlanDeployment(ctx context.Context, d Deployment) ([]report.UnitResult, error) {
	view := cmp.Or(d.After, d.View)
	request := Request{ApplyRequest: apply.Request{Target: view.Target, Dry: true}, Units: d.Units, WithoutDependencies: true}
	a := op.Apply.Quiet().New(view.Scope, request.ApplyRequest, builder.NoDocuments(), apply.Purpose{})
	if d.Applier != nil {
		a = op.Apply.Quiet().DryCopy(d.Applier, view)
	}
	origins := view.WithHolds(view.Holds.After(a.HoldLift(view))).Origins()
	request.RolledBack = slices.DeleteFunc(origins.Frozen(), func(name string) bool { return !origins.Hold(name).RolledBack })

	p := op.newPlanning(view.Scope, request, a, d.View)
	p.shown = d.Shown
	p.reapplied = d.Reapplied
	p.equalInputs = d.EqualInputs
	if err := p.runDeployment(ctx, d); err != nil {
		return nil, err
	}
	results, err := p.results(ctx, p.newSummary())
	if err != nil {
		return nil, err
	}
	p.reportHolds(ctx, &report.Run{Units: results})
	results = slices.DeleteFunc(results, func(r report.UnitResult) bool { return !hasWork(r) || p.known.carried(r.Unit) })
	position := map[string]int{}
	for i, name := range d.Units {
		position[name] = i
	}
	slices.SortFunc(results, func(a, b report.UnitResult) int { return position[a.Unit] - position[b.Unit] })
	return results, nil
}

// runDeployment is run for a Deployment.
func (p *planning) runDeployment(ctx context.Context, d Deployment) (err error) {
	if p.session, err = p.op.Runner.NewSession(p.view); err != nil {
		return err
	}
	p.workers = p.session.NewPool()
	if d.After != nil || d.Applier == nil {
		if err := p.startFrom(ctx, cmp.Or(d.After, d.View).Desired); err != nil {
			return err
		}
	}
	if d.After != nil && d.Applier != nil {
		p.proposed.chainView = d.After.WithExternal(p.known.next.External())
	}
	if err := p.rebuild(ctx); err != nil {
		return err
	}
	return p.planAll(ctx)
}
