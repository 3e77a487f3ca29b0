package workflow

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// Deliver implements the jobs that have the credentials of one environment. It plans a promotion, or runs the form's operation.
func Deliver(ctx context.Context, job Job, runner Runner) Decision {
	return decide(ctx, job, runner, func(holds *stageHolds) (Decision, error) {
		return newDeliverJob(job, job.Form, runner, holds).deliver(ctx)
	})
}

// A deliverJob carries out a form in the Job's environment.
type deliverJob struct {
	job      Job
	form     dispatch.Run
	ops      operations
	reporter reporter
	starter  starter
}

func newDeliverJob(job Job, form dispatch.Run, runner Runner, holds *stageHolds) deliverJob {
	r := newReporter(job, form, holds, runner.Log)
	ops := newOperations(job, form, runner, r)
	return deliverJob{job: job, form: form, ops: ops, reporter: r, starter: starter{job: job, form: form, ops: ops, reporter: r}}
}

// withForm returns the deliverJob for other entries: those for one member of a stage, or with the commit that a preview showed.
func (j deliverJob) withForm(form dispatch.Run) deliverJob {
	return newDeliverJob(j.job, form, j.ops.runner, j.reporter.holds)
}

func (j deliverJob) deliver(ctx context.Context) (Decision, error) {
	switch {
	case j.form.NamesStage():
		return j.deliverMember(ctx)
	case j.job.Plans:
		return j.planPromotion(ctx)
	case j.form.FollowsStages():
		return j.starter.followStages(ctx, j.deliverStage), nil
	}
	d, _ := j.deliverBound(ctx, j.job.Bindings)
	return d, nil
}

// deliverBound runs the operation of a manual run in the job's environment. It also returns the run of the last operation.
func (j deliverJob) deliverBound(ctx context.Context, bound Bindings) (Decision, report.Run) {
	entries, err := pinRollback(j.form, bound.Revision)
	if err != nil {
		return j.reporter.addError(Decision{}, err), report.Run{}
	}
	pinned := j.withForm(entries)
	done, err := pinned.deploy(ctx, pinned.ops.router, operation.ParsePreviewed(bound.Effects))
	return pinned.reporter.addError(done.Decision, err), done.outcome.Last.Run
}

// deliverStage deploys the job's environment, and starts the next stage if its own has no work left.
func (j deliverJob) deliverStage(ctx context.Context, router *trackingRouter) (Decision, error) {
	name, index := j.job.Environment, j.job.stageIndex()
	done, err := j.deploy(ctx, router.Router, operation.ParsePreviewed(j.job.Bindings.Effects))
	d := done.Decision
	switch {
	case err != nil, d.Result == report.RunStale, index == len(router.Stages)-1:
		return d, err
	case !d.passes():
		offers := j.offerRollbacks(ctx, router.Router, d.Run)
		if len(offers.Topics) > 0 {
			d.Topics = j.reporter.taskDecision(done.outcome.withoutRollbacks()).Topics
		}
		return d.merge(offers), nil
	}
	unfinished, err := router.Unfinished(ctx, index, name, done.limits)
	switch {
	case err != nil:
		return d, err
	case len(unfinished) == 0:
		next, err := j.starter.startNextStage(ctx, router, index+1)
		return d.merge(next), err
	case !router.LaterStageWaits(ctx, index):
		return d, nil
	}
	cause := report.Explain("this job starts no later stage, because work is left in %s", report.AllNames(unfinished)).
		Advising("the job that finishes it continues, or else the next push or scheduled run").Problem(report.Warning)
	return d.merge(j.reporter.annotate(cause)).withTopics(markdown.StagesStopped(cause, j.reporter.pageOptions(name))), nil
}

// A deployment is the Decision about one environment, with the limits that it has kept and the TaskResult that it reports.
type deployment struct {
	Decision
	limits  stage.Limits
	outcome TaskResult
}

// deploy checks that the form's operation may still run in the job's environment, and runs it.
func (j deliverJob) deploy(ctx context.Context, router stage.Router, shown operation.PreviewedEffects) (deployment, error) {
	name, index := j.job.Environment, j.job.stageIndex()
	switch {
	case index < 0:
		return deployment{}, errNoStage(name)
	case !j.form.FollowsStages() && j.form.Environment() != name: // Gitea starts all jobs of a matrix
		return deployment{Decision: j.reporter.nothingToDo("the run is for " + j.form.Environment())}, nil
	}
	limits, err := router.Limits(ctx, name, j.job.bindingStages(j.form, index, name))
	if err != nil {
		return deployment{}, err
	}
	if objections := router.Objections(ctx, name, limits); len(objections) > 0 {
		return deployment{Decision: j.decline(name, objections)}, nil
	}
	if err := j.checkPreviewed(ctx, shown, limits); err != nil {
		return deployment{}, err
	}
	done, err := j.ops.run(ctx, Task{Presets: deploymentPresets(j.form, name), Limits: limits, Previewed: shown,
		SharedID: j.job.sharedHoldID(), MayBeHeld: limits.PassesHolds && j.form.FollowsStages()})
	if err != nil {
		return deployment{}, err
	}
	outdated := j.reporter.adviseNewPlan(done.Last.Run)
	done = done.withProblems(outdated, done.Run.Problems)
	return deployment{j.reporter.taskDecision(done).merge(j.reporter.annotate(outdated...)), limits, done}, nil
}

// decline ends the job with the result stale.
func (j deliverJob) decline(name string, findings []stage.Finding) Decision {
	problem := report.Explain("commit `%s` was not deployed", report.Abbreviate(j.job.Trigger.Commit)).Quoting(stage.Describe(findings)).
		Advising("the run of a newer commit deploys the changes that remain; to start one, run the workflow with `converge` for `%s`",
			dispatch.AllStages).Problem(report.Error)
	d := j.reporter.annotate(problem).merge(Decision{Exit: params.ExitFailed, Result: report.RunStale})
	return d.withTopics(markdown.Declined(name, j.reporter.pageOptions(name), problem))
}

// offerRollbacks offers the rollbacks that let the other services reach the later stages after a failed run.
func (j deliverJob) offerRollbacks(ctx context.Context, router stage.Router, failed report.Run) Decision {
	if ctx.Err() != nil || failed.LeftUnsavedState() {
		return Decision{}
	}
	name := j.job.Environment
	rollbacks, err := router.Rollbacks(ctx, j.job.stageIndex(), name, report.Matching(failed, mayBeBroken))
	d := warningOf(err, "the summary offers no rollback")
	if len(rollbacks) == 0 {
		return d
	}
	othersWait, err := router.OthersWait(ctx, name, rollbacks, report.Named(failed, report.Failed))
	d = d.merge(warningOf(err, "the summary does not say whether other services wait"))
	if !othersWait {
		rollbacks = slices.DeleteFunc(rollbacks, func(r report.ServiceRollback) bool { return r.AlreadyRuns })
	}
	if len(rollbacks) == 0 {
		return d
	}
	return d.withTopics(markdown.ServiceRollbacks(rollbacks, othersWait, j.reporter.pageOptions(name)))
}

// withoutRollbacks returns the TaskResult without the rollbacks of its Units, for a page that offers them in a topic of their own.
func (o TaskResult) withoutRollbacks() TaskResult {
	o.Run.Units = slices.Clone(o.Run.Units)
	isRollback := func(r remedy.Remedy) bool { return r.Operation == remedy.Rollback }
	for i, u := range o.Run.Units {
		o.Run.Units[i].Remedies = slices.DeleteFunc(slices.Clone(u.Remedies), isRollback)
	}
	return o
}

// mayBeBroken reports whether a Unit has failed, unless it was blocked before any change, or its state is locked.
func mayBeBroken(u report.UnitResult) bool {
	_, changed := u.EarlierApply()
	blockedBeforeAnyChange := u.Rejected() && !changed
	return u.Is(report.Failed) && !blockedBeforeAnyChange && !u.HasLockedState()
}
