package engine

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Enforce sets the review options of a run in the named environment; call it before an operation. The options add to the
// environment's policy, which always applies.
//
// It returns planreview.ErrNothingBlocked if the user passes approval codes that nothing would check. Codes are checked if the
// options or the policy ask for approvals, or if a code names a Unit that adopts existing resources or whose promotion was blocked.
func (e *Engine) Enforce(ctx context.Context, name string, options planreview.Policy) error {
	if options.PullRequests == nil {
		options.PullRequests = notify.Notifier{Open: e.remoteForge, Environment: name, Directory: e.worktree.tree.Home(), Pause: pause.For,
			Log: func(text string) { e.log.emit(report.Problem{Severity: report.Notice, Message: text}) }}.ReviewedPlans("")
	}
	// Without that workflow, a job of the team's own may deploy the merge of a plan that looks like a trial.
	if notify.HasGeneratedWorkflow(e.Checkout.Root()) {
		options.PullRequests = planreview.WithoutTrials(options.PullRequests)
	}
	e.runner.Review = options
	if len(options.Approvals) == 0 || options.TakesApprovals() {
		return nil
	}
	scope, err := e.environments.Open(ctx, environment.Target{Environment: name})
	if err != nil {
		return err
	}
	declared, err := e.environments.ReadRules(ctx, scope).Policy()
	if err != nil {
		return err
	}
	policy := options.Under(declared)
	if policy.TakesApprovals() || policy.GuardsSomeLosses() {
		return nil
	}
	view, err := e.environments.Read(ctx, scope)
	if err != nil {
		return err
	}
	if policy.ApprovesAdoption(e.runner.Drivers, view.State) || options.ApprovesPromotion(view) {
		return nil
	}
	return planreview.ErrNothingBlocked
}

// remoteForge opens the forge that hosts the remote.
func (e *Engine) remoteForge() (*forge.Repository, error) {
	found, err := e.changes.RequireForge()
	if repository, ok := found.(*forge.Repository); ok || err != nil {
		return repository, err
	}
	return nil, errors.ErrUnsupported
}
