package forecast

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The main plan shows what a converge deploys around the held services. A second, nested plan shows their own changes. It is part of the
// plan record, because the pull request that fixes a held service is the only review of that fix.

// A liftedPlan is that second plan. It is the zero value if no service is left out.
type liftedPlan struct {
	known   *knowledge
	record  *changeset.Record
	results []report.UnitResult
	// problems has the warning about a plan that has failed.
	problems []report.Problem
}

// AfterLift returns the changes to the services that a hold leaves out, and a warning if they cannot be planned.
func (f Forecast) AfterLift() ([]report.UnitResult, []report.Problem) {
	results := slices.Clone(f.p.lifted.results)
	for i, r := range results {
		results[i].Forecast = new(*r.Forecast)
	}
	return results, f.p.lifted.problems
}

// planLeftOut plans the left-out services. A failure is only a warning, so that it stops no other team's change.
func (p *planning) planLeftOut(ctx context.Context) liftedPlan {
	if len(p.applier.LeftOut()) == 0 || p.proposed != nil || p.applier.Documents().FromDesiredState {
		return liftedPlan{}
	}
	lifted, err := p.planAfterLift(ctx)
	if err != nil {
		note := report.Explain("the changes on hold cannot be planned").Quoting(err.Error()).Concerning(p.applier.LeftOut().Units()...).Note("HELD")
		lifted.problems = []report.Problem{p.op.Report.Problem(report.Warning, note)}
	}
	return lifted
}

// planAfterLift plans the documents without the holds. It returns the changes to the left-out Units and to the consumers that they reach.
func (p *planning) planAfterLift(ctx context.Context) (liftedPlan, error) {
	r := p.request
	r.ReportDir = ""
	r.Replace = nil
	a := p.applier.Again()
	next := p.op.nested("after-lift").newPlanning(p.withoutHolds(r, a))
	if err := next.openSession(ctx); err != nil {
		return liftedPlan{}, err
	}
	if err := next.rebuild(ctx); err != nil {
		return liftedPlan{}, err
	}
	held := map[string]bool{}
	for _, name := range p.applier.LeftOut().Units() {
		held[name] = !a.LeavesOut(name)
	}
	if !next.narrow(held) {
		return liftedPlan{}, nil
	}
	results, err := next.planChangesOf(ctx, held)
	if err != nil {
		return liftedPlan{}, err
	}
	return liftedPlan{known: next.known, record: next.session.Record(), results: results}, nil
}

// recordAfterLift adds the changes that the second plan shows to the plan record.
func (p *planning) recordAfterLift(record *changeset.Record, shown []report.UnitResult) {
	for _, u := range shown {
		if unit, planned := p.lifted.record.Units[u.Unit]; planned {
			unit.Changes = slices.Concat(record.Units[u.Unit].Changes, unit.Changes)
			record.Units[u.Unit] = unit
		}
	}
}

// reportHolds adds to a run which of its changes the holds will stop.
func (p *planning) reportHolds(ctx context.Context, run *report.Run) {
	if held, ok := errors.AsType[*guard.HeldError](p.declined); ok {
		run.MarkStopped(held.Services.Report())
	}
	added := run.AddLeftOut(p.applier.LeftOut().Report())
	p.applier.Reporter().LeftOut(added)
	p.reportFrozen(ctx, run)
	if p.declined != nil || p.proposed != nil {
		return
	}
	// The guards have accepted the first candidate, but the planned outputs of a producer may change a frozen consumer.
	held, ok := errors.AsType[*guard.HeldError](p.applier.NotHeld(ctx, p.view, p.known.candidate))
	if !ok {
		return
	}
	for _, u := range run.Units {
		if u.Forecast != nil && slices.Contains(held.Units, u.Unit) {
			u.Forecast.Held = true
		}
	}
	e := held.ExplainAs("a hold will stop the deployment at the new values for %s", report.Names(held.Units))
	run.Problems = append(run.Problems, p.op.Report.Problem(report.Warning, e.Note("HELD")))
}
