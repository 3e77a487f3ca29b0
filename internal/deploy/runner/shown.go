package runner

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A task with Task.Shown takes part in a question on the user's terminal. Its plan is added to the shown plans. Its apply or teardown stops
// before the first change if the real plan does more than those. The task then ends as usual and releases its lease, so the caller can
// take its time to show that plan, ask, and run the task again.

// NewShown returns the store for the plans of one command's questions.
func (e *Executor) NewShown(extent planreview.ChangeFilter) *planreview.Shown {
	return planreview.NewShown(extent, e.Masker.String)
}

// AsPlan returns the task that plans an apply or a teardown.
func (t Task) AsPlan() Task {
	t.action = report.Plan
	return t
}

// awaitsPreview reports whether the result of a task will be printed as a part of the next question.
func (t Task) awaitsPreview(result report.UnitResult) bool {
	listed := t.Shown != nil && t.action == report.Plan && !t.Shown.Streamed
	return result.Is(report.Unconfirmed) || listed
}

// forgetShown ends the confirmation of a Unit that has done all its work.
func (t Task) forgetShown(result report.UnitResult) {
	done := result.Outcome == report.Destroyed || result.Outcome == report.Applied
	if t.Shown != nil && done {
		t.Shown.Forget(t.Unit.Name)
	}
}

// isUnconfirmed reports whether a driver was stopped for a question.
func isUnconfirmed(err error) bool { return errors.As(err, new(*planreview.UnconfirmedError)) }

// checkShown returns an error if the user has not seen a plan, and keeps that plan for the next question.
func (r *unitReview) checkShown(p driver.Proposal) error {
	if r.task.Shown == nil {
		return nil
	}
	if r.rerun != nil {
		p.Resources = append([]changeset.Resource{*r.rerun}, p.Resources...)
	}
	err := r.task.Shown.Check(r.task.Unit.Name, p)
	if err != nil {
		r.show(p)
	}
	return err
}

// show adds a plan to the shown ones, with a warning if the apply cannot be held to it.
func (r *unitReview) show(p driver.Proposal) {
	if r.task.Shown == nil {
		return
	}
	r.task.Shown.Add(r.task.Unit.Name, p)
	if p.Incomparable != "" {
		r.warn(report.Explain("the deployment may do more than this plan shows, and the two cannot be compared").Quoting(p.Incomparable))
	}
}

// planWhole gets the plan for the question about a Unit that is reviewed as a whole. That review has stopped the call before the driver
// could describe its changes. A failure does not keep the user from confirming the Unit, whose apply may not need the failing step.
func (r *unitReview) planWhole(ctx context.Context, d driver.Driver) {
	var plan driver.Plan
	var err error
	if r.unit.DeletionGeneration == 0 {
		plan, err = d.Plan(ctx, r.unit)
	} else if planner, ok := d.(driver.DestroyPlanner); ok {
		plan, err = planner.PlanTeardown(ctx, r.unit)
	}
	r.proposal.Changes = plan.Changes
	r.proposal.Text = plan.Text
	for _, warning := range plan.Warnings {
		r.warn(report.Quote(warning))
	}
	if err != nil && !errors.Is(err, driver.ErrUnsupported) {
		r.planFailure = err.Error()
	}
}

// awaitingAnswer completes the result of an Unconfirmed Unit.
func awaitingAnswer(result report.UnitResult, cause *planreview.UnconfirmedError, planFailure string) report.UnitResult {
	result.Action = ""
	result.Err = planFailure
	if len(cause.Beyond) > 0 {
		result.Reason = cause.Reason()
	}
	return result
}

// recordStop records the end of a task that was stopped for a question, if an earlier attempt of that task has made changes. Otherwise
// the task leaves no record.
func (t Task) recordStop(ctx context.Context, cause error, result report.UnitResult) report.UnitResult {
	if !t.journal.Begun() {
		return result
	}
	return t.journal.Fail(ctx, cause, result)
}
