package runner

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Plan asks the driver what it would do.
func (w *Session) Plan(ctx context.Context, t Task) (report.UnitResult, driver.Plan) {
	var plan driver.Plan
	result := w.reportCall(ctx, t, report.Plan, func(ctx context.Context, d driver.Driver, u driver.Unit) (_ account, err error) {
		planner, ok := d.(driver.Planner)
		if !ok {
			return account{}, fmt.Errorf("plan: %w", driver.ErrUnsupported)
		}
		if plan, err = planner.Plan(ctx, u); err == nil {
			if missing := w.missingImage(ctx, t, u.Log); missing != nil {
				plan.Text = strings.TrimPrefix(strings.TrimRight(plan.Text, "\n")+"\nWARN    "+missing.Error()+"\n", "\n")
				plan.Warnings = append(plan.Warnings, missing.Error())
			}
		}
		return account{plan.Changes, plan.Text, plan.Warnings}, err
	})
	if result.Outcome == "" {
		result.Outcome = report.Planned
	}
	w.executor.Emit(report.UnitFinished{Result: result})
	return result, plan
}

// PlanTeardown asks the driver what the deletion of a marked Unit would remove. What cannot be told is no failure: the result is as of a
// Unit that no driver was asked about, with the reason.
func (w *Session) PlanTeardown(ctx context.Context, t Task) report.UnitResult {
	result := w.reportCall(ctx, t, report.Plan, func(ctx context.Context, d driver.Driver, u driver.Unit) (account, error) {
		planner, ok := d.(driver.DestroyPlanner)
		if !ok {
			return account{}, fmt.Errorf("plan the teardown: %w", driver.ErrUnsupported)
		}
		plan, err := planner.PlanTeardown(ctx, u)
		return account{plan.Changes, plan.Text, plan.Warnings}, err
	})
	if result.Outcome == "" {
		result.Outcome = report.Planned
	}
	w.executor.Emit(report.UnitFinished{Result: result})
	return result
}
