package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// judgePullRequest adjusts the results for the check of a pull request. It marks the work that was already pending on the base, and decides
// which Units fail the check. It returns the Units whose plans it has removed, because the pull request is behind.
func (p *planning) judgePullRequest(ctx context.Context, run *report.Run) (omitted []string, _ error) {
	results, afterLift := run.Units, run.AfterLift
	if !p.request.Unmerged {
		return p.correctLag(ctx, run)
	}
	run.Focus = []string{}
	if !slices.ContainsFunc(slices.Concat(results, afterLift), hasWork) {
		return nil, nil
	}
	edited, err := p.pullRequestEdits(ctx)
	if err != nil {
		return nil, err
	}
	reached := p.newReach(ctx, edited)
	for _, r := range afterLift {
		r.Forecast.Unrelated = !reached.includes(r.Unit)
	}
	graph := p.units().Graph()
	run.Focus = append(run.Focus, graph.Line(p.reachedUnits(*run, reached))...)
	for i := range results {
		r := &results[i]
		// Removing a document asks for the Unit's teardown, never for a deployment that it still has pending.
		abandoned := r.DeleteWith != nil && p.known.plans[r.Unit] != nil && !p.known.rewrites(r.Unit)
		r.Forecast.Unrelated = hasWork(*r) && (!reached.includes(r.Unit) || abandoned)
		switch {
		case !r.Forecast.Unrelated:
			if p.request.Trial {
				edited.explainInTrial(r)
			}
			p.judgeAdoption(r)
		case r.Is(report.Failed) && !slices.ContainsFunc(graph.Line([]string{r.Unit}), reached.includes):
			p.tolerateFailure(r)
		}
	}
	if edited.base != nil {
		markEdited(results, edited.base.Documents().Snapshot, p.applier.Documents().Snapshot)
		p.locateChanges(ctx, results, edited.base.Documents().Revision)
	}
	return p.lagOf(ctx, edited).correct(run, report.UnitResult.Unrelated, p.op.Report), nil
}

// reachedUnits returns the Units of a plan, including those that it leaves out, that its pull request reaches.
func (p *planning) reachedUnits(run report.Run, reached reach) []string {
	names := slices.Concat(p.applier.LeftOut().Units(), report.UnitNames(run.Units), report.UnitNames(run.AfterLift))
	return slices.DeleteFunc(names, func(name string) bool { return !reached.includes(name) })
}

// hasWork reports whether a plan shows anything for a Unit.
func hasWork(r report.UnitResult) bool {
	return !r.Is(report.Unchanged) || r.Teardown() || r.DeleteWith != nil
}

// judgeAdoption replaces the warning about an existing Unit by its consequence for the pull request: an empty state fails the check, and
// the merge applies any other change that this plan reviews.
func (p *planning) judgeAdoption(r *report.UnitResult) {
	if r.Adoption == nil {
		return
	}
	i := slices.IndexFunc(r.Warnings, r.Adoption.Warning.Equal)
	mergeDeploys := !p.view.Gated() || p.proposed != nil
	switch {
	case i < 0: // the Unit has lost its plan, or a trial expects the difference
	case r.Adoption.EmptyState && r.Outcome == report.Planned:
		r.Warnings = slices.Concat(r.Warnings[:i], r.Warnings[i+1:])
		r.Fail(r.Adoption.Warning.String())
	case p.known.recorded && mergeDeploys:
		r.Warnings = slices.Concat(r.Warnings[:i], r.Warnings[i+1:])
		r.AddWarning(r.Adoption.OnMerge)
	}
}

// tolerateFailure turns the failed plan of another service into a warning.
func (p *planning) tolerateFailure(r *report.UnitResult) {
	if r.Is(report.Blocked) {
		r.Outcome = report.BlockedUnrelated
	} else {
		r.Outcome = report.Skipped
	}
	r.Reason = reason.UnrelatedFailure.List()
	r.AddWarning(report.Explain("the plan of this Unit fails, but this pull request does not change its service").Quoting(r.Err))
	r.Err = ""
	p.op.Report.Emit(report.Notef("NOTE", "%s: %s", r.Unit, r.Reason))
}
