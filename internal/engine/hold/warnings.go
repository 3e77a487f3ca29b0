package hold

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// liftWarnings returns a warning for each rolled-back Artifact or release that a lift lets return.
func (op *Operation) liftWarnings(ctx context.Context, view *environment.View, lift holds.Lift) (warnings []report.Problem) {
	for _, r := range apply.ReturningArtifacts(ctx, view, lift) {
		e := r.Explain().Offering(holdAgain(view, r.Unit)).Advising("or release a fix of `%s` next", r.Producer)
		warnings = append(warnings, e.UnitProblem(report.Warning, r.Unit))
	}
	pushed, err := op.warnOfPushedReleases(ctx, view, lift)
	if err != nil {
		pushed = []report.Problem{op.Apply.Unchecked(err)}
	}
	return append(warnings, pushed...)
}

// warnOfPushedReleases returns the warnings about the rolled-back releases that the source branch still has, if its pushes deploy.
func (op *Operation) warnOfPushedReleases(ctx context.Context, view *environment.View, lift holds.Lift) (warnings []report.Problem, _ error) {
	if view.IsPromoted() {
		return nil, nil
	}
	lifted, err := op.Apply.Lifted(ctx, view, lift)
	if lifted == nil {
		return nil, err
	}
	branch, candidate, err := op.Status.NextDeployment(ctx, view)
	if candidate == nil || err != nil {
		return nil, err
	}
	reintroductions, err := op.Apply.ReintroductionsAfter(ctx, view, lifted, candidate)
	for _, c := range reintroductions {
		e := c.Explain(report.Textf("the next deployment of `%s`", branch)).Offering(holdAgain(view, c.Units...))
		warnings = append(warnings, e.Advising("or revert or fix it on `%s` first", branch).Problem(report.Warning))
	}
	return warnings, err
}

// holdAgain returns the remedy that freezes some Units after their lift.
func holdAgain(view *environment.View, units ...string) remedy.Remedy {
	return remedy.Holding(view.Environment, units)
}
