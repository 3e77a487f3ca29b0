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
	return decide(ctx, job, runner, func(holds *stageHolds) (Decision, error) {
		return newRouteJob(job, job.Form, runner, holds).route(ctx)
	})
}

// A routeJob previews a form and starts the jobs that carry it out. The form is the Job's own, or that for one member of its stage.
type routeJob struct {
	job      Job
	form     dispatch.Run
	ops      operations
	reporter reporter
	starter  starter
}

func newRouteJob(job Job, form dispatch.Run, runner Runner, holds *stageHolds) routeJob {
	r := newReporter(job, form, holds, runner.Log)
	ops := newOperations(job, form, runner, r)
	return routeJob{job: job, form: form, ops: ops, reporter: r, starter: starter{job: job, form: form, ops: ops, reporter: r}}
}

// forMember returns the routeJob for one environment of the run's stage.
func (j routeJob) forMember(name string) routeJob {
	return newRouteJob(j.job, j.form.In(name), j.ops.runner, j.reporter.holds)
}

func (j routeJob) route(ctx context.Context) (Decision, error) {
	if err := checkRoute(j.job); err != nil {
		return Decision{}, err
	}
	switch f := j.form; {
	case f.FollowsStages():
		return j.starter.followStages(ctx, j.startFirstStage), nil
	case f.NamesStage():
		return j.routeStage(ctx)
	case f.Operation() == dispatch.Status:
		d, _ := j.reportStatus(ctx)
		return d, nil
	case f.Operation().Has(dispatch.Promotes): // the job plan-promotion continues
		return Decision{}, nil
	}
	return j.routeEnvironment(ctx)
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
func (j routeJob) startFirstStage(ctx context.Context, router *trackingRouter) (Decision, error) {
	names, err := router.Unlisted(ctx, j.job.Omitted)
	d := warningOf(err, "cannot look for new environments")
	for _, name := range names {
		unlisted := report.Problem{Severity: report.Warning, Message: "this workflow does not deploy the environment " + name,
			Fix: "run gitopsctr create workflow --force, or list it in the workflow's variable " + dispatch.OmittedVariable}
		d = d.merge(j.reporter.annotate(unlisted))
	}
	next, err := j.starter.startNextStage(ctx, router, 0)
	return d.merge(next), err
}

// routeEnvironment previews the form's operation, and starts the job of its environment.
func (j routeJob) routeEnvironment(ctx context.Context) (Decision, error) {
	d, shown, err := j.showPreview(ctx)
	if err != nil || !d.passes() {
		return d, err
	}
	effects := shown.binding()
	if len(effects) > maxPreviewed {
		return d, explainLargePreview().Advising("run it for one service at a time").Err()
	}
	codes := slices.Concat(shown.work.Run.Approvals, shown.dry.Last.Run.Approvals)
	return j.starter.startSelected(ctx, d.merge(Decision{Bindings: Bindings{Effects: effects}}), codes)
}

// routeStage routes a run for all members of one stage.
func (j routeJob) routeStage(ctx context.Context) (Decision, error) {
	selected, err := j.job.selectStage()
	switch op := j.form.Operation(); {
	case err != nil:
		return Decision{}, err
	case op == dispatch.Status:
		return j.reportStageStatus(ctx, selected), nil
	case !op.Has(dispatch.Promotes):
		return j.previewStage(ctx, selected)
	case j.job.Plans:
		return j.startPromotion(ctx, selected)
	}
	return j.startPlans(ctx, selected)
}
