package forecast

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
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
	Shown *planreview.Shown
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
	origins := a.AfterLift(view).Origins()
	in := Input{Request: request, View: d.View, Applier: a, shown: d.Shown,
		rolledBack: slices.DeleteFunc(origins.Frozen(), func(name string) bool { return !origins.Hold(name).RolledBack })}
	p, err := op.runDeployment(ctx, in, d)
	if err != nil {
		return nil, err
	}
	results, err := p.results(ctx, nil)
	if err != nil {
		return nil, err
	}
	p.reportHolds(ctx, &report.Run{Units: results})
	results = slices.DeleteFunc(results, func(r report.UnitResult) bool { return !r.HasWork() || p.known.carried(r.Unit) })
	position := map[string]int{}
	for i, name := range d.Units {
		position[name] = i
	}
	slices.SortFunc(results, func(a, b report.UnitResult) int { return position[a.Unit] - position[b.Unit] })
	return results, nil
}

// runDeployment is Run without the guards and the plans of other environments.
func (op *Operation) runDeployment(ctx context.Context, in Input, d Deployment) (*planning, error) {
	session, err := op.Runner.NewSession(d.View)
	if err != nil {
		return nil, err
	}
	if d.After != nil || d.Applier == nil {
		if in, err = op.startFrom(ctx, in, cmp.Or(d.After, d.View).Desired); err != nil {
			return nil, err
		}
	}
	if d.After != nil && d.Applier != nil {
		in = in.Continuing(in.After(d.After), in.Applier)
	}
	p := op.newPlanning(in)
	p.session, p.workers = session, session.NewPool()
	p.reapplied, p.equalInputs = d.Reapplied, d.EqualInputs
	if err := p.rebuild(ctx); err != nil {
		return nil, err
	}
	return p, p.planAll(ctx)
}
