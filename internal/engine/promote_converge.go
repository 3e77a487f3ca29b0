package engine

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// PromoteAndConverge plans a promotion, publishes it once confirm has accepted the plan, and deploys it with that
// plan as its review. If the run already has a reviewed plan, it uses that one and does not plan again. In a terminal, it asks
// nothing if the plan needs an approval code that the run lacks.
func (e *Engine) PromoteAndConverge(ctx context.Context, r promote.Request, confirm func(context.Context) error) (operation.Outcome, error) {
	e.runner.Review.Mode = planreview.Require
	r = withReview(r, e.runner.Review)
	if len(r.Reviewed) > 0 {
		if err := confirm(ctx); err != nil {
			return operation.Outcome{}, e.refusePromotion(ctx, r, slices.Sorted(maps.Keys(r.Reviewed[0].Units)), err)
		}
		return e.promoteReviewed(ctx, r, e.runner.NewShown(planreview.OnlyLosses)) // that plan is not on the screen
	}
	plan := r
	plan.Plan = true
	plan.BeforePublication = true
	for {
		if e.ConfirmPlans != nil {
			plan.Shown = e.runner.NewShown(planreview.AllChanges)
			plan.Shown.Streamed = true
		}
		planned, err := e.Promote(ctx, plan)
		if err != nil || planned.Record == nil || planned.Declined != nil {
			return planned, err
		}
		unapproved := report.ExplainUnapproved(planned.Run, r.Approvals)
		if unapproved != nil && e.ConfirmPlans != nil { // a yes would release only a part
			return operation.Outcome{}, unapproved.Err()
		}
		if err := confirm(ctx); err != nil {
			if unapproved != nil {
				e.log.emit(operation.NextNote(*planned.Run.Next))
			}
			return operation.Outcome{}, e.refusePromotion(ctx, r, report.UnitNames(planned.Run.Units), err)
		}
		overtaken, err := e.overtaken(ctx, planned.Run)
		if err != nil {
			return operation.Outcome{}, err
		}
		if len(overtaken) == 0 {
			r.Reviewed = []*changeset.Record{planned.Record}
			r.LeftOut = planned.LeftOut
			return e.promoteReviewed(ctx, r, plan.Shown)
		}
		e.log.emit(operation.OvertakenNote(overtaken))
	}
}

// withReview returns a request with the approval codes that Enforce has set, and with its reviewed plans unless the request has one.
func withReview(r promote.Request, review planreview.Policy) promote.Request {
	if len(r.Reviewed) == 0 {
		r.Reviewed = review.Files
	}
	r.Approvals = review.Approvals
	return r
}

// refusePromotion returns the error for a promotion of some Units that the user has not confirmed.
func (e *Engine) refusePromotion(ctx context.Context, r promote.Request, units []string, cause error) error {
	return e.explainRefusal(ctx, environment.Target{Environment: r.To}, &operation.RefusedError{Cause: cause, Units: units})
}

// overtaken returns the Units of a plan that another run has changed while the user was asked. Without a terminal it returns none, and the
// publication refuses an outdated plan.
func (e *Engine) overtaken(ctx context.Context, planned report.Run) ([]string, error) {
	if e.ConfirmPlans == nil {
		return nil, nil
	}
	heads, err := e.store.Remote.Fetch(ctx, planned.DesiredRef, planned.ObservedRef)
	if err != nil {
		return nil, err
	}
	missing := gitstate.EmptySnapshot()
	desired, _ := e.store.Stored(planned.DesiredBefore)
	observed, _ := e.store.Stored(planned.ObservedBefore)
	then := operation.Heads{Desired: cmp.Or(desired, missing), Observed: cmp.Or(observed, missing)}
	now := operation.Heads{Desired: cmp.Or(heads[planned.DesiredRef], missing), Observed: cmp.Or(heads[planned.ObservedRef], missing)}
	return now.Overtaken(then, report.UnitNames(planned.Units)), nil
}

// promoteReviewed publishes and deploys the promotion that the request's reviewed plan shows.
func (e *Engine) promoteReviewed(ctx context.Context, r promote.Request, shown *planreview.Shown) (operation.Outcome, error) {
	r.Deploys = true
	published, err := e.Promote(ctx, r)
	if err != nil || published.Deployment == nil {
		return published, err
	}
	e.runner.Review.Files = r.Reviewed // the drivers may do only what that plan shows
	published.Deployment.Shown = shown
	return e.deploy(ctx, published)
}

// RollbackAndConverge publishes a rollback and deploys it, after one question for both. It applies no documents, which would undo it.
func (e *Engine) RollbackAndConverge(ctx context.Context, r rollback.Request) (operation.Outcome, error) {
	r.ConfirmsDeployment = e.Confirm != nil
	published, err := e.Rollback(ctx, r)
	if err != nil || published.Deployment == nil {
		return published, err
	}
	return e.deploy(ctx, published)
}

// deploy runs the converge that follows a promotion or rollback, and adds the publication and its problems to the outcome.
// It deploys nothing if the change was only proposed in a pull request.
func (e *Engine) deploy(ctx context.Context, published operation.Outcome) (operation.Outcome, error) {
	r := converge.Request{ApplyRequest: published.Deployment.Request, WithoutDependencies: true, FollowsPublication: true}.Deploying(published, nil)
	if published.Publication.CandidateRef != "" {
		e.log.emit(report.Notef("NOTE", "nothing is deployed before the merge; then run %s",
			remedy.Resuming(r.Environment).Short()))
		return published, nil
	}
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
