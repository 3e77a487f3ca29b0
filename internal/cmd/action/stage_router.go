package action

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// newRouter returns the router of the step's run. Operations other than converge, and a step that chooses its commit, have no limits.
func (j *workflowJob) newRouter() stage.Router {
	router := stage.Router{Stages: j.stages, Commit: j.step.event.SHA, Log: j.step.note,
		Unattended: j.step.own.IsZero(), Found: j.keepUnfinished,
		Open: func(ctx context.Context, environment string, use func(stage.Session) error) error {
			return j.openSession(ctx, environment, use)
		}}
	branch, onBranch := strings.CutPrefix(j.step.event.Ref, "refs/heads/")
	choosesCommit := j.step.gh.GetInput("source-revision") != "" || j.step.gh.GetInput("allow-older-source") == "true"
	if onBranch && !choosesCommit && j.step.own.DeploysCommit() {
		router.Branch = branch
	}
	return router
}

// openSession opens the engine for the run's converge of an environment, and calls use in place of that converge. It reports nothing.
func (j *workflowJob) openSession(ctx context.Context, environment string, use func(stage.Session) error) error {
	job, err := j.parsePresets(deploymentPresets(j.step.own, environment))
	if err != nil {
		return err
	}
	for _, req := range job.Requests {
		call, converges := req.Call.(*convergeCall)
		if !converges {
			continue
		}
		call.Request.IdentifiesEffects = !j.step.own.FollowsStages()
		req.Queued = QueuedRun{}
		req.Call = readCall{ask: func(e *engine.Engine) error {
			if err := call.expandServices(ctx, e); err != nil {
				return err
			}
			return use(e.StageSession(*call.Request, req.Review.Approvals))
		}}
		_, err = j.ops.Run(ctx, req, report.Serial())
		return err
	}
	return nil
}

// startNextStage starts the first stage with work, from the index first on. That is 0 in the job route.
//
// If only held work is found, route fails, so that the run does not look like a deployment. It only warns after a push that has no part in
// that work. So does a stage's job: it has deployed its own environment, whose tests must run.
func (j *workflowJob) startNextStage(ctx context.Context, router stage.Router, first int) int {
	next, err := router.Next(ctx, first)
	switch {
	case err != nil:
		return j.fail(err)
	case len(next.Pending) > 0:
		var names []string
		var plans []markdown.StagePlan
		for _, work := range next.Pending {
			names = append(names, work.Environment)
			plans = append(plans, stagePlan(work))
		}
		if err := j.checkServed(next.Index, names); err != nil && first > 0 { // this job has deployed its own environment
			j.step.warn(err.Error(), "")
			return exitOK
		}
		j.announce(plans...)
		return j.start(next.Index, names)
	case next.Declined != nil:
		diffUnknown := j.step.event.Before == "" || j.step.event.Forced
		fails := first == 0 && (diffUnknown || router.StopsPush(ctx, next, j.step.event.Before))
		code := j.reportDeclined(ctx, router, *next.Declined, fails)
		if first == 0 && code == exitOK {
			return j.step.end(report.RunHeld, nil)
		}
		return code
	case first == 0 && len(j.unfinished) > 0:
		return j.step.end(report.RunUnchanged, nil)
	case first == 0:
		j.step.topics = append(j.step.topics, markdown.NothingToDeploy(next.AwaitPromotion))
		return j.idle(ctx, "no stage has work that this run would deploy")
	}
	return exitOK
}

// reportDeclined says why an environment is not deployed, and returns the exit code. A hold is only a warning, unless fails is set.
func (j *workflowJob) reportDeclined(ctx context.Context, router stage.Router, work stage.Work, fails bool) int {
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
	j.raise(problems...)
	j.step.topics = append(j.step.topics, markdown.Declined(work.Environment, j.step.optionsFor(work.Environment), problems...))
	if severity == report.Warning {
		return exitOK
	}
	return max(exitFailed, j.step.end(report.RunFailed, nil))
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
func (j *workflowJob) bindingStages(router stage.Router, own int, environment string) []string {
	if f := j.step.own; !f.FollowsStages() && f.Get(form.Approve) == "" { // it bypasses the earlier stages on purpose
		return nil
	}
	return router.Stages.Before(own, environment)
}

// stagePlan returns the page about a job's work.
func stagePlan(work stage.Work) markdown.StagePlan {
	if len(work.Objections) == 0 {
		return markdown.StagePlan{Run: work.Run, Effects: work.Effects}
	}
	warning := report.Explain("a change of this commit was withdrawn").Quoting(stage.Describe(work.Objections)).Problem(report.Warning)
	return markdown.StagePlan{Run: report.Run{Environment: work.Environment, Result: report.RunStale, Problems: []report.Problem{warning}}}
}

// announce writes the work of the next job to the summary. It needs at least one plan.
func (j *workflowJob) announce(plans ...markdown.StagePlan) {
	j.step.topics = append(j.step.topics, markdown.NextStage(plans, j.step.optionsFor(plans[0].Environment))...)
}

// startSelected starts the job of the form's environment.
func (j *workflowJob) startSelected(ctx context.Context) int {
	environment := j.step.own.Environment()
	if index := j.stages.Index(environment); index >= 0 {
		j.announceApprovals(ctx, environment)
		return j.start(index, []string{environment})
	}
	return j.fail(errNoStage(environment))
}

// start sets the outputs that start a stage. The runner drops a job output that contains any line of a secret, and a JSON secret
// may have lines that are a single bracket. So next is a number, and next-environments is a list without brackets.
func (j *workflowJob) start(index int, environments []string) int {
	if err := j.checkServed(index, environments); err != nil {
		return j.fail(err)
	}
	j.startedStage = true
	j.step.note("next: " + strings.Join(environments, ", "))
	err := j.step.setOutputs(stepfile.Output{Name: "next", Value: strconv.Itoa(index + 1)},
		stepfile.Output{Name: "next-environments", Value: strings.Trim(jsonList(environments), "[]")},
		stepfile.Output{Name: "matrix", Value: `{"environment":` + jsonList(environments) + `}`})
	if err != nil {
		return j.fail(err)
	}
	return exitOK
}

// checkServed returns an error if the workflow's file has no job for some environments of the stage with an index.
func (j *workflowJob) checkServed(index int, environments []string) error {
	unserved := j.step.formDefinition().Unserved(j.stages, index, environments)
	if len(unserved) == 0 {
		return nil
	}
	return report.Explain("this workflow has no job for %s in stage %d of `%s`", report.Names(unserved), index+1, form.StagesVariable).
		Advising("merge the result of `gitopsctr create workflow --force`").Err()
}
