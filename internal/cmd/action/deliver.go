package action

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A delivery is a job of the operation deliver. It has the credentials of one environment.
type delivery struct {
	*workflowJob
	// previewed are the effects that the job may have, or nil for all.
	previewed operation.Previewed
}

// deliver plans a promotion, or deploys one environment of a stage.
func (d *delivery) deliver(ctx context.Context) int {
	inputs := d.step.gh
	if d.step.own.NamesStage() {
		return d.deliverMember(ctx)
	}
	if inputs.GetInput("plan") == "true" {
		return d.planPromotion(ctx)
	}
	return d.deliverBound(ctx, inputs.GetInput(previewedEffects), inputs.GetInput(rollbackRevision))
}

// deliverBound runs the form's operation in the job's environment. effects and commit are what route has shown for it, or "".
func (d *delivery) deliverBound(ctx context.Context, effects, commit string) int {
	f, err := pinRollback(d.step.own, commit)
	if err != nil {
		return d.fail(err)
	}
	d.step.own, d.previewed = f, operation.ParsePreviewed(effects)
	environment := d.step.gh.GetInput("environment")
	own := d.stages.IndexOfJob(environment, d.step.gh.Getenv("GITHUB_JOB"))
	switch {
	case own < 0:
		return d.fail(errNoStage(environment))
	case !f.FollowsStages() && f.Environment() != environment: // Gitea starts all jobs of a matrix
		return d.idle(ctx, "the run is for "+f.Environment())
	}
	return d.deliverStage(ctx, d.newRouter(), own, environment)
}

// deliverStage deploys one environment of the stage with the index own, and starts the next stage if its own has no work left.
func (d *delivery) deliverStage(ctx context.Context, router stage.Router, own int, environment string) int {
	f := d.step.own
	limits, err := router.Limits(ctx, environment, d.bindingStages(router, own, environment))
	if err != nil {
		return d.fail(err)
	}
	if objections := router.Objections(ctx, environment, limits); len(objections) > 0 {
		return d.decline(environment, objections)
	}
	if err := d.checkPreviewed(ctx, router, environment, limits); err != nil {
		return d.fail(err)
	}
	code := d.deploy(ctx, environment, limits)
	if !f.FollowsStages() || own == len(router.Stages)-1 {
		return code
	}
	if code != exitOK {
		d.offerRollbacks(ctx, router, own, environment)
		return code
	}
	unfinished, err := router.Unfinished(ctx, own, environment, limits)
	if err != nil {
		return d.fail(err)
	}
	if len(unfinished) > 0 {
		if !router.LaterStageWaits(ctx, own) {
			return exitOK
		}
		d.stopStages(environment, report.Explain("this job starts no later stage, because work is left in %s", report.AllNames(unfinished)).
			Advising("the job that finishes it continues, or else the next push or scheduled run"))
		return exitOK
	}
	return d.startNextStage(ctx, router, own+1)
}

// deploy runs the form's operation in an environment.
func (d *delivery) deploy(ctx context.Context, name string, limits stage.Limits) int {
	job, err := d.parsePresets(deploymentPresets(d.step.own, name))
	for i := range job.Requests {
		req := &job.Requests[i]
		req.FixedProducers = limits.Producers
		req.FailOn.ExceptHeld = limits.Independent && d.step.own.FollowsStages()
		if call, converges := req.Call.(*convergeCall); converges {
			limits.Restrict(call.Request)
		}
		if call, promotes := req.Call.(*promoteCall); promotes {
			call.Request.Deploys = true
		}
		d.bind(*req)
	}
	job.Warnings = append(job.Warnings, limits.Warnings()...)
	code := d.runJob(ctx, job, err)
	d.adviseNewPlan()
	return code
}

// decline ends the job with the result stale.
func (d *delivery) decline(name string, findings []stage.Finding) int {
	problem := report.Explain("commit `%s` was not deployed", report.Abbreviate(d.step.event.SHA)).Quoting(stage.Describe(findings)).
		Advising("the run of a newer commit deploys the changes that remain; to start one, run the workflow with `converge` for `%s`", form.AllStages).
		Problem(report.Error)
	d.raise(problem)
	d.step.topics = append(d.step.topics, markdown.Declined(name, d.step.optionsFor(name), problem))
	return max(exitFailed, d.step.end(report.RunStale, nil))
}

// stopStages warns that a job starts no later stage, although it has succeeded.
func (d *delivery) stopStages(environment string, e *report.Explanation) {
	cause := e.Problem(report.Warning)
	d.raise(cause)
	d.step.topics = append(d.step.topics, markdown.StagesStopped(cause, d.step.optionsFor(environment)))
}

// offerRollbacks adds to the summary of a failed job the rollbacks that let the other services reach the later stages.
func (d *delivery) offerRollbacks(ctx context.Context, router stage.Router, index int, environment string) {
	if ctx.Err() != nil || d.step.all.LeftUnsavedState() {
		return
	}
	rollbacks, err := router.Rollbacks(ctx, index, environment, report.Matching(d.step.all, mayBeBroken))
	d.step.warnOf(err, "the summary offers no rollback")
	if len(rollbacks) == 0 {
		return
	}
	othersWait, err := router.OthersWait(ctx, environment, rollbacks, report.Named(d.step.all, report.Failed))
	d.step.warnOf(err, "the summary does not say whether other services wait")
	d.step.topics = append(d.step.topics, markdown.ServiceRollbacks(rollbacks, othersWait, d.step.optionsFor(environment)))
}

// mayBeBroken reports whether a Unit has failed, unless it was blocked before any change, or its state is locked.
func mayBeBroken(u report.UnitResult) bool {
	_, changed := u.EarlierApply()
	blockedBeforeAnyChange := u.Rejected() && !changed
	return u.Is(report.Failed) && !blockedBeforeAnyChange && !u.HasLockedState()
}
