package prcheck

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A pull request is behind if its base branch has commits that the planned commit lacks. Gitea and GitLab plan the head of a pull request, and GitHub
// reuses its test merge for up to twelve hours. Such a plan would revert the newer commits, which the merge does not do.

// A lag is the effect of those commits on a plan. The zero value is that of a plan that is not behind.
type lag struct {
	// branch is the base branch.
	branch string
	// units are the published Units that the newer commits change, and their consumers.
	units map[string]bool
	// own are the edits of the pull request.
	own map[string]inputs.Edit
}

// correctLag corrects the plan of a request that MayBeBehind, and returns the Units whose plans it has removed.
func (p PullRequest) correctLag(ctx context.Context, run *report.Run) (omitted []string, _ error) {
	if !p.Forecast.Request().MayBeBehind || !slices.ContainsFunc(slices.Concat(run.Units, run.AfterLift), report.UnitResult.HasWork) {
		return nil, nil
	}
	edited, err := p.Forecast.Edits(ctx)
	if err != nil {
		return nil, err
	}
	reached := p.Forecast.Reach(ctx, edited)
	isUnrelated := func(u report.UnitResult) bool { return !reached.Includes(u.Unit) }
	return p.lagOf(ctx, edited).correct(run, isUnrelated, p.Report), nil
}

// lagOf compares the head of the base branch with the commit at which the pull request left it.
func (p PullRequest) lagOf(ctx context.Context, edited edits.Set) lag {
	f := edited.Fork
	if f.Head == f.Point {
		return lag{}
	}
	b := p.Forecast.Build()
	newer := map[string]bool{}
	for name, edit := range b.Edits.OnBranch(ctx, f, b.Units.Known()) {
		// In an environment that changes by promotion, most pending work does not depend on the planned commit.
		removed := p.IsAuthored != nil && !p.IsAuthored(name)
		undone := removed || p.Forecast.Rewrites(name) || b.Applier.LeavesOut(name)
		newer[name] = edit != inputs.Unedited && undone && b.View.State.Unit(name) != nil
	}
	return lag{branch: f.Branch, own: edited.Units, units: p.Forecast.WithConsumers(newer)}
}

// correct removes the plans that would only revert newer commits, and returns their Units. A Unit that the pull request changes too keeps
// its plan, which is then approximate. It adds a warning that names both kinds.
func (l lag) correct(run *report.Run, isUnrelated func(report.UnitResult) bool, log operation.Reporter) (omitted []string) {
	if l.branch == "" {
		return nil
	}
	run.AfterLift = slices.DeleteFunc(run.AfterLift, func(u report.UnitResult) bool { return l.units[u.Unit] && isUnrelated(u) })
	var mixed []string
	for i, u := range run.Units {
		switch {
		case !l.units[u.Unit] || !u.HasWork():
		case isUnrelated(u), l.lacksDocument(u):
			omitted = append(omitted, u.Unit)
			run.Units[i] = l.withoutPlan(u)
		case u.Outcome == report.Planned && !u.Unplanned():
			mixed = append(mixed, u.Unit)
			u.Forecast.Certainty = report.Approximate
		}
	}
	e := report.Explain("this plan is not exact, because the planned commit is behind `%s`", l.branch).Advising("update the branch")
	if len(omitted) > 0 {
		e = e.Advising("the plan leaves out %s, which the newer commits change", report.Names(omitted))
	}
	if len(mixed) > 0 {
		e = e.Advising("the plan of %s may show newer changes as reverted, but the merge keeps them", report.Names(mixed))
	}
	run.Problems = append(run.Problems, log.Problem(report.Warning, e.Note("BEHIND")))
	return omitted
}

// lacksDocument reports whether a Unit seems to be removed, although the pull request has not removed it.
func (l lag) lacksDocument(u report.UnitResult) bool {
	return (u.Teardown() || u.DeleteWith != nil) && l.own[u.Unit] == inputs.Unedited
}

// withoutPlan returns the result of a Unit whose plan is left out. A failure stays, because it may have stopped other plans.
func (l lag) withoutPlan(u report.UnitResult) report.UnitResult {
	u.Changes, u.PlanText, u.Warnings = driver.Changes{}, "", nil
	u.DeleteWith, u.NeededApproval = nil, ""
	u.Forecast = &report.Forecast{Certainty: report.DocumentOnly, Unrelated: true}
	if u.Is(report.Failed) {
		return u
	}
	return u.WithOutcome(report.Unchanged, reason.ChangedByNewerCommits.On(l.branch))
}
