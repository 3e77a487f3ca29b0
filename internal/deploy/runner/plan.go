package runner

import (
	"context"
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Plan previews Apply.
func (w *Session) Plan(ctx context.Context, t Task) (report.UnitResult, driver.Plan) {
	var plan driver.Plan
	result := w.reportCall(ctx, t, report.Plan, func(ctx context.Context, d driver.Driver, u driver.Unit) (_ callReport, err error) {
		u.Upstream = t.Upstream
		if plan, err = d.Plan(ctx, u); err == nil {
			if err = w.executor.Secrets.CheckOutputs(d, u, plan.Outputs); err != nil {
				plan.Outputs = nil
			}
			if missing := w.missingImage(ctx, t, u.Log); missing != nil {
				plan.Text = strings.TrimPrefix(strings.TrimRight(plan.Text, "\n")+"\nWARN    "+missing.Error()+"\n", "\n")
				plan.Warnings = append(plan.Warnings, missing.Error())
			}
		}
		return callReport{changes: plan.Changes, text: plan.Text, warnings: plan.Warnings}, err
	})
	if result.Outcome == "" {
		result.Outcome = report.Planned
	}
	w.executor.Emit(report.UnitFinished{Result: result})
	return result, plan
}

// PlanTeardown previews Destroy, including its retry with the fallback source. A driver that cannot preview it is not a failure.
func (w *Session) PlanTeardown(ctx context.Context, t Task) report.UnitResult {
	call := func(ctx context.Context, d driver.Driver, u driver.Unit) (callReport, error) {
		planner, ok := d.(driver.DestroyPlanner)
		if !ok {
			return callReport{}, nil
		}
		plan, err := planner.PlanTeardown(ctx, u)
		if errors.Is(err, driver.ErrUnsupported) {
			return callReport{}, nil
		}
		return callReport{changes: plan.Changes, text: plan.Text, warnings: plan.Warnings}, err
	}
	result := w.reportCall(ctx, t, report.Plan, call)
	if result.Outcome == report.Failed {
		if again, ok := w.withFallback(ctx, t, &result, nil); ok {
			result = w.reportCall(ctx, again, report.Plan, call)
		}
	}
	if result.Outcome == "" {
		result.Outcome = report.Planned
	}
	w.executor.Emit(report.UnitFinished{Result: result})
	return result
}
