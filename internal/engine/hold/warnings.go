package hold

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// liftWarnings returns a warning for each rolled-back Artifact or release that a lift lets return.
func (op *Operation) liftWarnings(ctx context.Context, view *environment.View, lift holds.Lift) (warnings []report.Problem) {
	for _, r := range apply.ReturningArtifacts(ctx, view, lift) {
		warnings = append(warnings, r.Warning(fmt.Sprintf("release a fix of %s next, or %s", r.Producer, holdAgain(view, r.Unit))))
	}
	pushed, err := op.warnOfPushedReleases(ctx, view, lift)
	if err != nil {
		pushed = []report.Problem{op.Apply.Unchecked(err)}
	}
	return append(warnings, pushed...)
}

// warnOfPushedReleases returns the warnings about the rolled-back releases that the source branch still has, if its pushes deploy.
func (op *Operation) warnOfPushedReleases(ctx context.Context, view *environment.View, lift holds.Lift) (warnings []report.Problem, _ error) {
	if op.Inspect.IsPromoted(view) {
		return nil, nil
	}
	lifted, err := op.Apply.Lifted(ctx, view, lift)
	if lifted == nil {
		return nil, err
	}
	branch, candidate, err := op.Inspect.NextDeployment(ctx, view)
	if candidate == nil || err != nil {
		return nil, err
	}
	comebacks, err := op.Apply.ComebacksAfter(ctx, view, lifted, candidate)
	for _, c := range comebacks {
		warnings = append(warnings, report.Problem{Severity: report.Warning, Message: c.Message("the next deployment of " + branch),
			Fix: fmt.Sprintf("revert or fix it on %s first, or %s", branch, holdAgain(view, c.Units...))})
	}
	return warnings, err
}

// holdAgain returns the remedy that freezes some Units after their lift.
func holdAgain(view *environment.View, units ...string) string {
	return fmt.Sprintf("keep the restored one with gitopsctr hold -e %s --unit %s --reason unfixed", view.Environment, strings.Join(units, ","))
}
