package plan

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The main plan shows what a converge deploys around the held services. A second, nested plan shows their own changes. It is part of the
// plan record, because the pull request that fixes a held service is the only review of that fix.

// addAfterLift adds the plan of the left-out services to a run. A failure is only a warning, so that it stops no other team's change.
func (p *planning) addAfterLift(ctx context.Context, run *report.Run) {
	if len(p.applier.LeftOut()) == 0 || p.proposed != nil || p.applier.Documents().FromDesiredState {
		return
	}
	var err error
	if run.AfterLift, err = p.planAfterLift(ctx); err != nil {
		note := report.Explain("the changes on hold cannot be planned").Quoting(err.Error()).Concerning(p.applier.LeftOut().Units()...).Note("HELD")
		run.Problems = append(run.Problems, p.op.Report.Problem(report.Warning, note))
	}
}

// planAfterLift plans the documents without the holds. It returns the changes to the left-out Units and to the consumers that they reach.
func (p *planning) planAfterLift(ctx context.Context) ([]report.UnitResult, error) {
	r := p.request
	r.ReportDir = ""
	r.Replace = nil
	a := p.applier.Again()
	next := p.op.nested("after-lift").newPlanning(p.scope, r, a, p.view.WithHolds(nil))
	if err := next.openSession(ctx); err != nil {
		return nil, err
	}
	if err := next.rebuild(ctx); err != nil {
		return nil, err
	}
	held := map[string]bool{}
	for _, name := range p.applier.LeftOut().Units() {
		held[name] = !a.LeavesOut(name)
	}
	if !next.narrow(held) {
		return nil, nil
	}
	defer next.redactChanged(ctx)
	if err := next.planUnits(ctx); err != nil {
		return nil, err
	}
	next.planTeardowns(ctx)
	results, err := next.results(ctx, next.newSummary())
	p.lifted = next.known
	p.afterLift = next.session.Record()
	listed := next.withConsumers(held, next.known.passesOn)
	return slices.DeleteFunc(results, func(u report.UnitResult) bool {
		return !listed[u.Unit] || (u.Is(report.Unchanged) && !u.Teardown())
	}), err
}

// recordAfterLift adds the changes that the second plan shows to the plan record.
func (p *planning) recordAfterLift(record *changeset.Record, shown []report.UnitResult) {
	for _, u := range shown {
		if unit, planned := p.afterLift.Units[u.Unit]; planned {
			unit.Changes = slices.Concat(record.Units[u.Unit].Changes, unit.Changes)
			record.Units[u.Unit] = unit
		}
	}
}

// reportHolds adds to a run which of its changes the holds will stop.
func (p *planning) reportHolds(ctx context.Context, run *report.Run) {
	apply.ReportStopped(run, p.declined)
	p.applier.ReportLeftOut(run)
	if p.declined != nil || p.proposed != nil {
		return
	}
	// The guards have accepted the first candidate, but the planned outputs of a producer may change a frozen consumer.
	held, ok := errors.AsType[*builder.HeldError](p.applier.NotHeld(ctx, p.view, p.known.candidate))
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
