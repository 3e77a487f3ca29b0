package workflow

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// planPromotion implements the job plan-promotion for one environment. It starts the environment's job if the verdict releases the plan.
func (p part) planPromotion(ctx context.Context) (Decision, error) {
	name := p.form.Environment()
	if isForAnother := p.job.Environment != "" && p.job.Environment != name; isForAnother { // Gitea starts all jobs of a matrix
		return p.idle("the run is for " + name), nil
	}
	done, err := p.run(ctx, Task{Presets: promotionPlanPresets(p.form)})
	switch {
	case err != nil:
		return Decision{}, err
	case done.Exit != params.ExitOK, done.Idle != "":
		return p.reported(done), nil
	}
	v := judge(p.form, []memberPlan{p.newMemberPlan(done)})
	warned := p.raise(v.unmatched...)
	d, err := p.followVerdict(ctx, done.withProblems(done.Run.Problems, v.unmatched), v)
	return d.then(warned), err
}

// followVerdict reports the plan of one environment, and the verdict on it.
func (p part) followVerdict(ctx context.Context, plan TaskResult, v continuation) (Decision, error) {
	//exhaustive:enforce
	switch v.ruling {
	case nothingToPromote:
		p.note("the promotion changes nothing in " + p.form.Environment() + ", so its job is not started")
		return p.reported(plan), nil
	case onlyPlanned:
		return p.offerRelease(plan, v), nil
	case otherPlan:
		return p.refusePlan(plan, v, explainOtherPlan(), markdown.OtherPlan), nil
	case lacksApproval:
		return p.refusePlan(plan, v, report.ExplainUnapproved(plan.Run, p.form.Words(dispatch.Approve)), markdown.Unapproved), nil
	case released:
	}
	return p.startSelected(ctx, p.reported(plan), plan.Run.Approvals)
}

// reportedBeforeRelease reports a plan whose release is offered by a later topic, or by the page of its stage.
func (p part) reportedBeforeRelease(plan TaskResult) Decision {
	options := p.page(p.form.Environment())
	options.ReleaseFollows = true
	return plan.decision(options)
}

// offerRelease reports a plan, and then the run that releases it.
func (p part) offerRelease(plan TaskResult, v continuation) Decision {
	options := p.page(p.form.Environment())
	if !options.Workflow.Generated || v.id.Digest == "" {
		return p.reported(plan)
	}
	return p.reportedBeforeRelease(plan).then(showing(markdown.Release(withReleases(explainRelease(), p.form, v.plans, v.id), options)))
}

// refusePlan fails the job of a plan that may not be published. On its page, the run that releases the plan replaces the remedies of the cause.
func (p part) refusePlan(plan TaskResult, v continuation, cause *report.Explanation, topic func(string, report.Problem, markdown.Options) markdown.Topic) Decision {
	d := p.reportedBeforeRelease(plan).then(p.raise(cause.Problem(report.Error)), failure())
	name := p.form.Environment()
	options := p.page(name)
	if options.Workflow.Generated {
		cause = withReleases(&report.Explanation{Fact: cause.Fact}, p.form, v.plans, v.id)
	}
	return d.then(showing(topic(name, cause.Problem(report.Error), options)))
}

// adviseNewPlan returns an error with the entries of a new run, if the last operation was a promotion whose reviewed plan was stale.
func (p part) adviseNewPlan(last report.Run) []report.Problem {
	if last.Operation != report.OpPromote || last.Result != report.RunStale {
		return nil
	}
	return []report.Problem{explainOutdatedPlan(p.request()).Problem(report.Error)}
}
