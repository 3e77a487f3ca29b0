// Package prcheck has the rules for the plan of a pull request: which Units it reviews, and which errors fail it. They are functions of a
// forecast.Forecast and of the commit's edits. They change a report, and run no driver.
package prcheck

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A PullRequest is a planned commit. It may be merged already, and most rules then change nothing.
type PullRequest struct {
	Forecast forecast.Forecast
	// IsAuthored is the argument of forecast.Forecast.Results.
	IsAuthored func(unit string) bool
	Analyzer   *ownership.Analyzer
	Drivers    driver.Registry
	Report     operation.Reporter
}

// Judge adjusts the results for the check of a pull request. It marks the work that was already pending on the base, and decides
// which Units fail the check. It returns the Units whose plans it has removed, because the pull request is behind.
func (p PullRequest) Judge(ctx context.Context, run *report.Run) (omitted []string, _ error) {
	f, b := p.Forecast, p.Forecast.Build()
	results, afterLift := run.Units, run.AfterLift
	mistakes, err := p.mistakes(ctx, b)
	if err != nil {
		return nil, err
	}
	mistakes.Fail(results, f.Candidate())
	if !f.Request().Unmerged {
		return p.correctLag(ctx, run)
	}
	run.Focus = []string{}
	if !slices.ContainsFunc(slices.Concat(results, afterLift), report.UnitResult.HasWork) {
		return nil, nil
	}
	edited, err := p.Forecast.Edits(ctx)
	if err != nil {
		return nil, err
	}
	reached := p.Forecast.Reach(ctx, edited)
	for _, r := range afterLift {
		r.Forecast.Unrelated = !reached.Includes(r.Unit)
	}
	graph := b.Units.Graph()
	run.Focus = append(run.Focus, graph.Line(reachedUnits(b, *run, reached))...)
	mergeApplies := f.Recorded() && (!b.View.Gated() || f.IsProposal())
	for i := range results {
		r := &results[i]
		// Removing a document asks for the Unit's teardown, never for a deployment that it still has pending.
		abandoned := r.DeleteWith != nil && f.HasPlan(r.Unit) && !f.Rewrites(r.Unit)
		r.Forecast.Unrelated = r.HasWork() && (!reached.Includes(r.Unit) || abandoned)
		switch {
		case !r.Forecast.Unrelated:
			if f.Request().Trial {
				ExplainInTrial(r, edited)
			}
			results[i] = judgeAdoption(*r, mergeApplies)
		case r.Is(report.Failed) && !slices.ContainsFunc(graph.Line([]string{r.Unit}), reached.Includes):
			results[i] = tolerateFailure(*r)
			p.Report.Emit(report.Notef("NOTE", "%s: %s", r.Unit, reason.UnrelatedFailure.List()))
		}
	}
	if edited.Base != nil {
		markEdited(results, edited.Base.Documents().Snapshot, b.Applier.Documents().Snapshot)
		p.locateChanges(ctx, results, edited.Base.Documents().Revision)
	}
	return p.lagOf(ctx, edited).correct(run, report.UnitResult.Unrelated, p.Report), nil
}

// reachedUnits returns the Units of a plan, including those that it leaves out, that its pull request reaches.
func reachedUnits(b forecast.Build, run report.Run, reached forecast.Reach) []string {
	names := slices.Concat(b.Applier.LeftOut().Units(), report.UnitNames(run.Units), report.UnitNames(run.AfterLift))
	return slices.DeleteFunc(names, func(name string) bool { return !reached.Includes(name) })
}

// judgeAdoption replaces the warning about an existing Unit by its consequence for the pull request: an empty state fails the check, and
// the merge applies any other change if the plan is recorded and no change gate follows.
func judgeAdoption(r report.UnitResult, mergeApplies bool) report.UnitResult {
	if r.Adoption == nil {
		return r
	}
	i := slices.IndexFunc(r.Warnings, r.Adoption.Warning.Equal)
	switch {
	case i < 0: // the Unit has lost its plan, or a trial expects the difference
	case r.Adoption.EmptyState && r.Outcome == report.Planned:
		r.Warnings = slices.Concat(r.Warnings[:i], r.Warnings[i+1:])
		return r.WithErrorText(r.Adoption.Warning.String())
	case mergeApplies:
		r.Warnings = slices.Concat(r.Warnings[:i], r.Warnings[i+1:])
		r.AddWarning(r.Adoption.OnMerge)
	}
	return r
}

// tolerateFailure turns the failed plan of another service into a warning.
func tolerateFailure(r report.UnitResult) report.UnitResult {
	r.AddWarning(report.Explain("the plan of this Unit fails, but this pull request does not change its service").Quoting(r.Err))
	r.Err = ""
	if r.Is(report.Blocked) {
		return r.WithOutcome(report.BlockedUnrelated, reason.UnrelatedFailure.List())
	}
	return r.WithOutcome(report.Skipped, reason.UnrelatedFailure.List())
}
