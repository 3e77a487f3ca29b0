package workflow

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// router returns the router of the run. Operations other than converge, and a job that chooses its commit, have no limits.
func (p part) router() stage.Router {
	router := stage.Router{Stages: p.job.Stages, Commit: p.job.Trigger.Commit, Log: p.note, Open: p.openSession}
	branch, onBranch := strings.CutPrefix(p.job.Trigger.Ref, "refs/heads/")
	if onBranch && !p.job.ChoosesCommit && p.form.DeploysCommit() {
		router.Branch = branch
	}
	return router
}

// openSession opens the engine for the run's converge of an environment, and calls use in place of that converge. It reports nothing.
func (p part) openSession(ctx context.Context, environment string, fixed records.ExternalReceipts, use func(stage.Session) error) error {
	return p.runner.Ask(ctx, deploymentPresets(p.form, environment)[0], fixed, func(_ *engine.Engine, s stage.Session) error {
		s.Converge.IdentifiesEffects = !p.form.FollowsStages()
		return use(s)
	})
}

// startNextStage starts the first stage with work, from the index first on. That is 0 in the job route.
//
// If only held work is found, route fails, so that the run does not look like a deployment. It only warns after a push that has no part in
// that work. So does a stage's job: it has deployed its own environment, whose tests must run.
func (p part) startNextStage(ctx context.Context, router *trackingRouter, first int) (Decision, error) {
	next, err := router.Next(ctx, first)
	switch {
	case err != nil:
		return Decision{}, err
	case len(next.Pending) > 0:
		var names []string
		var plans []markdown.StagePlan
		for _, work := range next.Pending {
			names = append(names, work.Environment)
			plans = append(plans, stagePlan(work))
		}
		if err := p.checkServed(next.Index, names); err != nil && first > 0 { // this job has deployed its own environment
			return p.raise(report.Problem{Severity: report.Warning, Message: err.Error()}), nil
		}
		return p.start(p.announce(plans...), next.Index, names)
	case next.Declined != nil:
		before := p.job.Trigger.Before
		fails := first == 0 && (before == "" || router.StopsPush(ctx, next, before))
		d := p.reportDeclined(ctx, router.Router, *next.Declined, fails)
		if first == 0 && d.passes() {
			d.Result = report.RunHeld
		}
		return d, nil
	case first == 0 && len(router.unfinished) > 0:
		return Decision{Result: report.RunUnchanged}, nil
	case first == 0:
		return showing(markdown.NothingToDeploy(next.AwaitPromotion)).then(p.idle("no stage has work that this run would deploy")), nil
	}
	return Decision{}, nil
}

// reportDeclined says why an environment is not deployed. A hold is only a warning, unless fails is set.
func (p part) reportDeclined(ctx context.Context, router stage.Router, work stage.Work, fails bool) Decision {
	consequence := ""
	if work.State.Stops() && router.LaterStageWaits(ctx, router.Stages.Index(work.Environment)) {
		consequence = ", so no later stage starts"
	}
	severity := report.Warning
	if fails || work.State == stage.Refused {
		severity = report.Error
	}
	var problems []report.Problem
	for _, why := range explainDeclined(work, consequence) {
		problems = append(problems, why.Problem(severity))
	}
	d := p.raise(problems...).then(showing(markdown.Declined(work.Environment, p.page(work.Environment), problems...)))
	if severity == report.Warning {
		return d
	}
	return d.then(failure())
}

// explainDeclined words the reasons why an environment is not deployed. consequence continues that statement. The services that a converge
// can deploy by name come first, because a lift would also bring back what another team has rolled back.
func explainDeclined(work stage.Work, consequence string) []*report.Explanation {
	effect := report.Explain("`%s` cannot be deployed%s", work.Environment, consequence)
	if cause := report.ExplanationOf(work.Reason); cause != nil {
		return []*report.Explanation{cause.Advising("until then, %s", effect.Fact)}
	}
	if work.State == stage.Refused || len(work.Run.LeftOut) == 0 {
		return []*report.Explanation{effect.Quoting(work.Reason.Error())}
	}
	var byName, others []*report.Explanation
	for _, service := range work.Run.LeftOut {
		why := service.Problem().Explanation
		if slices.ContainsFunc(why.Remedies, func(r remedy.Remedy) bool { return r.Operation == remedy.Converge }) {
			byName = append(byName, why)
		} else {
			others = append(others, why)
		}
	}
	all := slices.Concat(byName, others)
	all[len(all)-1] = all[len(all)-1].Advising("until then, %s", effect.Fact)
	return all
}

// bindingStages returns the environments that limit the job of an environment in the stage with the index own.
func (p part) bindingStages(own int, environment string) []string {
	if f := p.form; !f.FollowsStages() && f.Get(dispatch.Approve) == "" { // it bypasses the earlier stages on purpose
		return nil
	}
	return p.job.Stages.Before(own, environment)
}

// stagePlan returns the page about a job's work.
func stagePlan(work stage.Work) markdown.StagePlan {
	if len(work.Objections) == 0 {
		return markdown.StagePlan{Run: work.Run, Effects: work.Effects}
	}
	warning := report.Explain("a change of this commit was withdrawn").Quoting(stage.Describe(work.Objections)).Problem(report.Warning)
	return markdown.StagePlan{Run: report.Run{Environment: work.Environment, Result: report.RunStale, Problems: []report.Problem{warning}}}
}

// announce shows the work of the next job. It needs at least one plan.
func (p part) announce(plans ...markdown.StagePlan) Decision {
	return showing(markdown.NextStage(plans, p.page(plans[0].Environment))...)
}

// startSelected completes a decision with the start of the form's environment. planned are the approvals that this job's plan needs.
func (p part) startSelected(ctx context.Context, d Decision, planned []report.ApprovalCode) (Decision, error) {
	name := p.form.Environment()
	index := p.job.Stages.Index(name)
	if index < 0 {
		return d, errNoStage(name)
	}
	return p.start(p.announceApprovals(ctx, name, planned).then(d), index, []string{name})
}

// start completes a decision with the start of some environments of the stage with an index.
func (p part) start(d Decision, index int, environments []string) (Decision, error) {
	if err := p.checkServed(index, environments); err != nil {
		return d, err
	}
	p.note("next: " + strings.Join(environments, ", "))
	return d.then(Decision{Next: Next{Stage: index + 1, Environments: environments}}), nil
}

// checkServed returns an error if the workflow's file has no job for some environments of the stage with an index.
func (p part) checkServed(index int, environments []string) error {
	unserved := p.job.Definition.Unserved(p.job.Stages, index, environments)
	if len(unserved) == 0 {
		return nil
	}
	return report.Explain("this workflow has no job for %s in stage %d of `%s`", report.Names(unserved), index+1, dispatch.StagesVariable).
		Advising("merge the result of `gitopsctr create workflow --force`").Err()
}
