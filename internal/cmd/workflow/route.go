package workflow

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Route implements the jobs that have no credentials, and change nothing. The first job of the workflow checks a manual run before anyone
// is asked to approve it, and starts the first stage. The job start-promotion starts a stage after its plans.
func Route(ctx context.Context, job Job, runner Runner) Decision {
	return decide(ctx, job, runner, part.route)
}

func (p part) route(ctx context.Context) (Decision, error) {
	if err := checkRoute(p.job); err != nil {
		return Decision{}, err
	}
	switch f := p.form; {
	case f.FollowsStages():
		return p.followStages(ctx, p.startFirstStage), nil
	case f.NamesStage():
		return p.routeStage(ctx)
	case f.Operation() == dispatch.Status:
		d, _ := p.reportStatus(ctx)
		return d, nil
	case f.Operation().Has(dispatch.Promotes): // the job plan-promotion continues
		return Decision{}, nil
	}
	return p.routeEnvironment(ctx)
}

// checkRoute checks the run's branch, the list of stages and the form.
func checkRoute(job Job) error {
	if job.Trigger.Ref != "refs/heads/"+strings.TrimPrefix(job.SourceBranch, "refs/heads/") {
		return fmt.Errorf("the run is for %s, but only %s is deployed; start it on that branch", job.Trigger.Ref, job.SourceBranch)
	}
	if len(job.Stages) == 0 {
		return errors.New(dispatch.StagesVariable + " is not set; run gitopsctr create workflow --force")
	}
	return checkForm(job.Form)
}

// startFirstStage starts the first stage with work, and warns about each environment that the workflow neither deploys nor omits.
func (p part) startFirstStage(ctx context.Context, router *trackingRouter) (Decision, error) {
	names, err := router.Unlisted(ctx, p.job.Omitted)
	d := warningOf(err, "cannot look for new environments")
	for _, name := range names {
		d = d.then(p.raise(report.Problem{Severity: report.Warning, Message: "this workflow does not deploy the environment " + name,
			Fix: "run gitopsctr create workflow --force, or list it in the workflow's variable " + dispatch.OmittedVariable}))
	}
	next, err := p.startNextStage(ctx, router, 0)
	return d.then(next), err
}

// routeEnvironment previews the form's operation, and starts the job of its environment.
func (p part) routeEnvironment(ctx context.Context) (Decision, error) {
	d, shown, err := p.showPreview(ctx)
	if err != nil || !d.passes() {
		return d, err
	}
	effects := shown.binding()
	if len(effects) > maxPreviewed {
		return d, explainLargePreview().Advising("run it for one service at a time").Err()
	}
	codes := slices.Concat(shown.work.Run.Approvals, shown.dry.Last.Run.Approvals)
	return p.startSelected(ctx, d.then(Decision{Bindings: Bindings{Effects: effects}}), codes)
}

// routeStage routes a run for all members of one stage.
func (p part) routeStage(ctx context.Context) (Decision, error) {
	selected, err := p.selectStage()
	switch op := p.form.Operation(); {
	case err != nil:
		return Decision{}, err
	case op == dispatch.Status:
		return p.reportStageStatus(ctx, selected), nil
	case !op.Has(dispatch.Promotes):
		return p.previewStage(ctx, selected)
	case p.job.Plans:
		return p.startPromotion(ctx, selected)
	}
	return p.startPlans(ctx, selected)
}
