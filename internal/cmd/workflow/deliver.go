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
	return decide(ctx, job, runner, part.deliver)
}

func (p part) deliver(ctx context.Context) (Decision, error) {
	switch {
	case p.form.NamesStage():
		return p.deliverMember(ctx)
	case p.job.Plans:
		return p.planPromotion(ctx)
	case p.form.FollowsStages():
		return p.followStages(ctx, p.deliverStage), nil
	}
	d, _ := p.deliverBound(ctx, p.job.Bindings)
	return d, nil
}

// deliverBound runs the operation of a manual run in the job's environment. It also returns the run of the last operation.
func (p part) deliverBound(ctx context.Context, bound Bindings) (Decision, report.Run) {
	entries, err := pinRollback(p.form, bound.Revision)
	if err != nil {
		return p.conclude(Decision{}, err), report.Run{}
	}
	pinned := p.with(entries)
	done, err := pinned.deploy(ctx, pinned.router(), operation.ParsePreviewed(bound.Effects))
	return pinned.conclude(done.Decision, err), done.outcome.Last.Run
}

// deliverStage deploys the job's environment, and starts the next stage if its own has no work left.
func (p part) deliverStage(ctx context.Context, router *trackingRouter) (Decision, error) {
	name, index := p.job.Environment, p.job.stageIndex()
	done, err := p.deploy(ctx, router.Router, operation.ParsePreviewed(p.job.Bindings.Effects))
	d := done.Decision
	switch {
	case err != nil, d.Result == report.RunStale, index == len(router.Stages)-1:
		return d, err
	case !d.passes():
		offers := p.offerRollbacks(ctx, router.Router, d.Run)
		if len(offers.Topics) > 0 {
			d.Topics = p.reported(done.outcome.withoutRollbacks()).Topics
		}
		return d.then(offers), nil
	}
	unfinished, err := router.Unfinished(ctx, index, name, done.limits)
	switch {
	case err != nil:
		return d, err
	case len(unfinished) == 0:
		next, err := p.startNextStage(ctx, router, index+1)
		return d.then(next), err
	case !router.LaterStageWaits(ctx, index):
		return d, nil
	}
	cause := report.Explain("this job starts no later stage, because work is left in %s", report.AllNames(unfinished)).
		Advising("the job that finishes it continues, or else the next push or scheduled run").Problem(report.Warning)
	return d.then(p.raise(cause), showing(markdown.StagesStopped(cause, p.page(name)))), nil
}

// stageIndex returns the index of the job's stage, or -1.
func (j Job) stageIndex() int { return j.Stages.IndexOfJob(j.Environment, j.ID) }

// A deployment is the Decision about one environment, with the limits that it has kept and the TaskResult that it reports.
type deployment struct {
	Decision
	limits  stage.Limits
	outcome TaskResult
}

// deploy checks that the form's operation may still run in the job's environment, and runs it.
func (p part) deploy(ctx context.Context, router stage.Router, shown operation.PreviewedEffects) (deployment, error) {
	name, index := p.job.Environment, p.job.stageIndex()
	switch {
	case index < 0:
		return deployment{}, errNoStage(name)
	case !p.form.FollowsStages() && p.form.Environment() != name: // Gitea starts all jobs of a matrix
		return deployment{Decision: p.idle("the run is for " + p.form.Environment())}, nil
	}
	limits, err := router.Limits(ctx, name, p.bindingStages(index, name))
	if err != nil {
		return deployment{}, err
	}
	if objections := router.Objections(ctx, name, limits); len(objections) > 0 {
		return deployment{Decision: p.decline(name, objections)}, nil
	}
	if err := p.checkPreviewed(ctx, shown, limits); err != nil {
		return deployment{}, err
	}
	done, err := p.run(ctx, Task{Presets: deploymentPresets(p.form, name), Limits: limits, Previewed: shown, SharedID: p.job.sharedHoldID(),
		MayBeHeld: limits.PassesHolds && p.form.FollowsStages()})
	if err != nil {
		return deployment{}, err
	}
	outdated := p.adviseNewPlan(done.Last.Run)
	done = done.withProblems(outdated, done.Run.Problems)
	return deployment{p.reported(done).then(p.raise(outdated...)), limits, done}, nil
}

// decline ends the job with the result stale.
func (p part) decline(name string, findings []stage.Finding) Decision {
	problem := report.Explain("commit `%s` was not deployed", report.Abbreviate(p.job.Trigger.Commit)).Quoting(stage.Describe(findings)).
		Advising("the run of a newer commit deploys the changes that remain; to start one, run the workflow with `converge` for `%s`", dispatch.AllStages).
		Problem(report.Error)
	return p.raise(problem).then(showing(markdown.Declined(name, p.page(name), problem)), Decision{Exit: params.ExitFailed, Result: report.RunStale})
}

// offerRollbacks offers the rollbacks that let the other services reach the later stages after a failed run.
func (p part) offerRollbacks(ctx context.Context, router stage.Router, failed report.Run) Decision {
	if ctx.Err() != nil || failed.LeftUnsavedState() {
		return Decision{}
	}
	name := p.job.Environment
	rollbacks, err := router.Rollbacks(ctx, p.job.stageIndex(), name, report.Matching(failed, mayBeBroken))
	d := warningOf(err, "the summary offers no rollback")
	if len(rollbacks) == 0 {
		return d
	}
	othersWait, err := router.OthersWait(ctx, name, rollbacks, report.Named(failed, report.Failed))
	d = d.then(warningOf(err, "the summary does not say whether other services wait"))
	if !othersWait {
		rollbacks = slices.DeleteFunc(rollbacks, func(r report.ServiceRollback) bool { return r.AlreadyRuns })
	}
	if len(rollbacks) == 0 {
		return d
	}
	return d.then(showing(markdown.ServiceRollbacks(rollbacks, othersWait, p.page(name))))
}

// withoutRollbacks returns the TaskResult without the rollbacks of its Units, for a page that offers them in a topic of their own.
func (o TaskResult) withoutRollbacks() TaskResult {
	o.Run.Units = slices.Clone(o.Run.Units)
	for i, u := range o.Run.Units {
		o.Run.Units[i].Remedies = slices.DeleteFunc(slices.Clone(u.Remedies), func(r remedy.Remedy) bool { return r.Operation == remedy.Rollback })
	}
	return o
}

// mayBeBroken reports whether a Unit has failed, unless it was blocked before any change, or its state is locked.
func mayBeBroken(u report.UnitResult) bool {
	_, changed := u.EarlierApply()
	blockedBeforeAnyChange := u.Rejected() && !changed
	return u.Is(report.Failed) && !blockedBeforeAnyChange && !u.HasLockedState()
}
