package forecast

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Results returns the result of each selected Unit, and logs the values that are missing.
//
// isAuthored reports whether a Unit still has a document, promoted or not. The results then show what deleting the others would destroy,
// for which their drivers run. It is nil unless the whole environment is planned.
func (f Forecast) Results(ctx context.Context, isAuthored func(unit string) bool) ([]report.UnitResult, error) {
	p := f.p
	p.applier.ReportWaitingUnits(p.known.candidate)
	for _, d := range p.known.candidate.Decisions {
		p.op.Report.Fallbacks(p.known.asPlanned(d))
	}
	return p.results(ctx, isAuthored)
}

// Cycles returns an error for each selected Unit that would wait forever on a cycle of references.
func (b Build) Cycles() builder.UnitErrors {
	return b.Applier.Expansion().Cycles(b.View, b.Units.Covered())
}

// outcome reports a Forecast that no rule for pull requests applies to.
func (f Forecast) outcome(ctx context.Context, run report.Run, start time.Time, isAuthored func(unit string) bool) (_ operation.Outcome, err error) {
	if run.Units, err = f.Results(ctx, isAuthored); err != nil {
		return operation.Outcome{}, err
	}
	f.Build().Cycles().Fail(run.Units, f.Candidate())
	return f.Conclude(ctx, run, start, nil)
}

// Conclude completes a run that has the Results, logs its findings and ends it. The plan record leaves out the omitted Units.
func (f Forecast) Conclude(ctx context.Context, run report.Run, start time.Time, omitted []string) (operation.Outcome, error) {
	p, op, s := f.p, f.p.op, f.p.newSummary()
	s.reportCarried(run.Units)
	run.Gated = p.view.Gated() && p.proposed == nil
	s.reportApproximate(run)
	op.Report.Unauthored(run.Units)
	op.Report.Invalid(run.Units)
	p.dropReviewableCodes(run.Units)
	if err := p.addPlannedCodes(&run); err != nil {
		return operation.Outcome{}, err
	}
	run.DriversRan = p.ran
	p.reportHolds(ctx, &run)
	p.reportFailures(ctx, &run)
	run = report.MaskedRun(run, op.Runner.Masker.String)
	run.Result = report.ResultOf(report.OpPlan, run.Units)
	published := cmp.Or(p.certain, p.known.candidate)
	if p.proposed != nil {
		published = p.proposed.candidate
		run.Problems = append(run.Problems, p.proposed.problems...)
	}
	run.WouldPublish = len(published.Edits()) > 0
	op.Report.Routine().Emit(apply.DryRunEvent(published, p.scope)) // the plans name the changed Units
	run.Problems = append(run.Problems, s.blockedTeardowns(run.Units)...)
	// Behind a gate, later levels have their own pull requests unless the merge approves the chain.
	reviewedLater := p.view.Gated() && (p.proposed == nil || p.proposed.chainView == nil)
	if !run.Trial {
		run.Problems = append(run.Problems, s.approvalWarnings(run.Units, p.units().Schedule().Order(), reviewedLater)...)
	}
	if skipped := p.units().ExplainSkipped(); skipped != nil {
		run.Problems = append(run.Problems, op.Report.Problem(report.Warning, skipped.Note("SKIP")))
	}
	if run.AwaitsPromotion = p.request.Worktree && errors.As(p.declined, new(*guard.UnpromotedError)); run.AwaitsPromotion {
		e := report.Explain("`%s` changes only by promotion, so committing the working tree deploys nothing", run.Environment)
		run.Problems = append(run.Problems, op.Report.Problem(report.Warning, e.Note("STALE")))
	} else if p.declined != nil {
		run.Problems = append(run.Problems, op.Report.Refusal(report.Warning, "STALE", p.declined))
	}
	if p.proposed == nil {
		p.applier.WarnOfVanished(ctx, p.view, p.known.candidate)
	}
	for _, finding := range p.applier.Findings() {
		if !slices.ContainsFunc(run.Problems, finding.SameAs) { // the promotion that is planned may have it too
			run.Problems = append(run.Problems, finding)
		}
	}
	op.Report.Finish(&run, start)
	record := p.session.Record()
	if record != nil {
		record.Trial = run.Trial
		record.Holds = p.view.Holds.IDs()
		for _, name := range omitted {
			delete(record.Units, name)
		}
		p.recordAfterLift(record, run.AfterLift)
	}
	return operation.Outcome{Run: run, Record: record, RecordRequired: p.session.NeedsRecord(),
		Declined: p.declined}, operation.DriversFailed(run.Units)
}

// Fail ends a run that has the Results, and an error that concerns no single Unit. It has no plan record.
func (f Forecast) Fail(run report.Run, start time.Time) operation.Outcome {
	run.DriversRan = f.p.ran
	return operation.Outcome{Run: f.p.op.Report.Fail(run, start)}
}

func (p *planning) newSummary() *summary {
	return &summary{known: p.known, applier: p.applier, report: p.op.Report, teardowns: p.teardowns, certain: cmp.Or(p.certainNext, p.known.next),
		unverified: p.proposed != nil && p.proposed.unverified, changedLine: p.op.Timeline.ChangedLine(p.scope)}
}

// results combines the candidate's decisions with the plans of the selected Units.
func (p *planning) results(ctx context.Context, isAuthored func(unit string) bool) ([]report.UnitResult, error) {
	s := p.newSummary()
	results, err := p.applier.Results(p.view.WithState(p.known.next), p.known.candidate)
	if err != nil {
		return nil, err
	}
	scope := p.units().Covered()
	results = slices.DeleteFunc(results, func(r report.UnitResult) bool {
		_, covered := slices.BinarySearch(scope, r.Unit)
		return !covered
	})
	for i, status := range results {
		results[i] = p.unitResult(ctx, s, status)
	}
	if isAuthored != nil {
		undeclared.MarkUnauthored(results, p.known.next, p.scope.Environment, isAuthored)
		p.planRemovals(ctx, results)
	}
	p.warnOfIgnoredEdits(ctx, results)
	return results, nil
}

// unitResult combines the status of a Unit with its plan, the errors of its document and the certainty of its values.
func (p *planning) unitResult(ctx context.Context, s *summary, status report.UnitResult) report.UnitResult {
	r, certainty := s.withPlan(status)
	r = p.judgePruning(ctx, r)
	r, differs := p.withPayload(ctx, r, certainty == report.DocumentOnly)
	if differs {
		p.reportPayload(r)
	}
	r = s.withDestroyPlan(s.known.withBuildError(r))
	s.complete(ctx, &r, certainty)
	s.completeSecrets(&r)
	r = p.decide(ctx, r)
	s.warnOfUntestedBuild(&r)
	return r
}

// decide returns a Unit's result with its final outcome. If several rules apply, the first counts.
func (p *planning) decide(ctx context.Context, r report.UnitResult) report.UnitResult {
	excused := r.Outcome == report.Failed && r.Forecast.Certainty != report.Deferred && p.known.excuses(r.Unit)
	if excused {
		r = p.known.deferred(r)
	}
	removed := p.verdict(ctx, r.Unit) == startpolicy.Removed // the converge does not start it
	if removed {
		r.Reason = reason.DocumentRemoved.List()
	}
	if err := p.known.absentValue(r.Unit); err != nil {
		return r.WithError(err)
	}
	for _, warning := range p.known.hiddenAbsences(r.Unit) {
		r.AddWarning(warning)
	}
	switch {
	case removed && (excused || r.Is(report.Waiting)):
		return r.WithOutcome(report.Unchanged, r.Reason)
	case excused:
		return r.WithOutcome(report.Waiting, r.Reason)
	}
	return r
}

// redactChanged makes the run redact the secret outputs of the changed Units and their producers. The diff of a document
// shows resolved values, which may include them.
func (p *planning) redactChanged(ctx context.Context) {
	for _, name := range p.units().Covered() {
		old, next := p.known.current(name), p.known.next.Unit(name)
		if next == nil || (old != nil && old.Blob == next.Blob) {
			continue
		}
		p.op.Runner.Secrets.RedactRecorded(ctx, p.view.State, append(p.units().Producers(name), cmp.Or(old, next).Name)...)
	}
}
