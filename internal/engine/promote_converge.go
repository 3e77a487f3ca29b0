package engine

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// PromoteAndConverge plans a promotion, publishes it once confirm has accepted the plan, and deploys it with that
// plan as its review. If the run already has a reviewed plan, it uses that one and does not plan again.
func (e *Engine) PromoteAndConverge(ctx context.Context, r promote.Request, confirm func(context.Context) error) (operation.Outcome, error) {
	e.runner.Review.Mode = review.Require
	var shown *changeset.Record
	if len(e.runner.Review.Files) == 0 {
		plan := r
		plan.Plan = true
		plan.BeforePublication = true
		planned, err := e.Promote(ctx, plan)
		if err != nil || planned.Record == nil || planned.Declined != nil {
			return planned, err
		}
		e.runner.Review.Files = []*changeset.Record{planned.Record}
		shown = planned.Record
		r.LeftOut = planned.LeftOut
	}
	if err := confirm(ctx); err != nil {
		return operation.Outcome{}, &operation.RefusedError{Cause: err}
	}
	published, err := e.Promote(ctx, r)
	if err != nil || published.Deployment == nil {
		return published, err
	}
	d := published.Deployment
	outcome, err := e.deploy(ctx, published, converge.Request{ApplyRequest: d.Request, Units: d.Units, WithoutDependencies: true, ShownPlan: shown})
	e.SuggestRollback(ctx, published.Run, outcome.Run)
	return outcome, err
}

// RollbackAndConverge publishes a rollback and deploys it, after one question unless a Unit would lose resources. It applies no documents,
// which would undo it.
func (e *Engine) RollbackAndConverge(ctx context.Context, r rollback.Request) (operation.Outcome, error) {
	r.ConfirmsDeployment = e.Confirm != nil
	published, err := e.Rollback(ctx, r)
	if err != nil || published.Deployment == nil {
		return published, err
	}
	d := published.Deployment
	return e.deploy(ctx, published, converge.Request{ApplyRequest: d.Request, Units: d.Units, WithoutDependencies: true,
		Restored: d.Restored, Confirmed: d.Confirmed})
}

// deploy runs the converge that follows a promotion or rollback, and adds the publication and its problems to the outcome.
// It deploys nothing if the change was only proposed in a pull request.
func (e *Engine) deploy(ctx context.Context, published operation.Outcome, r converge.Request) (operation.Outcome, error) {
	if published.Publication.CandidateRef != "" {
		e.emit(report.Notef("NOTE", "nothing is deployed before the merge; then run gitopsctr converge -e %s --authored=false", r.Environment))
		return published, nil
	}
	r.FollowsPublication = true
	outcome, err := e.Converge(ctx, r)
	outcome.Publication = published.Publication
	outcome.Promotion = published.Promotion
	for _, problem := range published.Run.Problems {
		if !slices.ContainsFunc(outcome.Run.Problems, func(p report.Problem) bool { return p.Message == problem.Message }) {
			outcome.Run.Problems = append(outcome.Run.Problems, problem)
		}
	}
	return outcome, err
}
