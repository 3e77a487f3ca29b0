package reconcile

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// errOvertaken restarts a reconcile whose Unit another run has changed during the question.
var errOvertaken = errors.New("another run has changed the Unit")

// runConfirmed runs an apply or a teardown once the user has confirmed it. If the user can answer, the question follows the task's plan,
// and is repeated while the real plan does more.
func (op *Operation) runConfirmed(ctx context.Context, session *runner.Session, view *environment.View, t runner.Task,
	act report.PlannedAction, confirmation *operation.Confirmation) (report.UnitResult, error) {
	if !confirmation.AsksAboutPlans() || t.TornDown() {
		if err := confirmation.Ask(ctx, act); err != nil {
			return report.UnitResult{}, err
		}
		return session.Run(ctx, t).UnitResult, nil
	}
	t.Shown = op.Runner.NewShown(planreview.AllChanges)
	result, blocked := t.Shown.Judge(session.Run(ctx, t.AsPlan()).UnitResult)
	if blocked { // no answer can approve this teardown
		result.Action = report.Destroy
		op.Report.Emit(report.UnitFinished{Result: result})
		return result, nil
	}
	for ctx.Err() == nil {
		_, err := confirmation.Settle(ctx, view, func(now *environment.View) error {
			if now == view {
				return confirmation.AskAboutPlans(ctx, []report.UnitResult{result}, act)
			}
			if overtaken := operation.HeadsOf(now).Overtaken(operation.HeadsOf(view), []string{act.On}); len(overtaken) > 0 {
				confirmation.Expire(overtaken)
				return errOvertaken
			}
			return nil
		})
		if err != nil {
			return report.UnitResult{}, err
		}
		if result = session.Run(ctx, t).UnitResult; !result.Is(report.Unconfirmed) {
			return result, nil
		}
	}
	return report.UnitResult{}, ctx.Err()
}
