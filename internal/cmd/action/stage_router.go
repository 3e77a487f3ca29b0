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
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// newRouter returns the router of the step's run. Operations other than converge, and a step that chooses its commit, have no limits.
func (s *step) newRouter(ops Operations) stage.Router {
	router := stage.Router{Stages: stage.ParseSequence(s.gh.Getenv(form.StagesVariable)), Commit: s.event.SHA, Log: s.note,
		Unattended: s.own.IsZero(), Found: s.keepUnfinished,
		Open: func(ctx context.Context, environment string, use func(stage.Session) error) error {
			return s.openSession(ctx, ops, environment, use)
		}}
	branch, onBranch := strings.CutPrefix(s.event.Ref, "refs/heads/")
	choosesCommit := s.gh.GetInput("source-revision") != "" || s.gh.GetInput("allow-older-source") == "true"
	if onBranch && !choosesCommit && s.own.DeploysCommit() {
		router.Branch = branch
	}
	return router
}

// openSession opens the engine for the run's converge of an environment, and calls use in place of that converge. It reports nothing.
func (s *step) openSession(ctx context.Context, ops Operations, environment string, use func(stage.Session) error) error {
	job, err := s.parsePresets(deploymentPresets(s.own, environment))
	if err != nil {
		return err
	}
	for _, req := range job.Requests {
		call, converges := req.Call.(*convergeCall)
		if !converges {
			continue
		}
		call.Request.IdentifiesEffects = !s.own.FollowsStages()
		req.Queued = QueuedRun{}
		req.Call = readCall{ask: func(e *engine.Engine) error {
			if err := call.expandServices(ctx, e); err != nil {
				return err
			}
			return use(e.StageSession(*call.Request, req.Review.Approvals))
		}}
		_, err = ops.Run(ctx, req, report.Serial())
		return err
	}
	return nil
}

// startNextStage starts the first stage with work, from the index first on. That is 0 in the job route.
//
// If only held work is found, route fails, so that the run does not look like a deployment. It only warns after a push that has no part in
// that work. So does a stage's job: it has deployed its own environment, whose tests must run.
func (s *step) startNextStage(ctx context.Context, ops Operations, router stage.Router, first int) int {
	next, err := router.Next(ctx, first)
	switch {
	case err != nil:
		return s.end(report.RunFailed, err)
	case len(next.Pending) > 0:
		var names []string
		var plans []markdown.StagePlan
		for _, work := range next.Pending {
			names = append(names, work.Environment)
			plans = append(plans, stagePlan(work))
		}
		s.announce(plans...)
		return s.start(next.Index, names)
	case next.Declined != nil:
		diffUnknown := s.event.Before == "" || s.event.Forced
		fails := first == 0 && (diffUnknown || router.StopsPush(ctx, next, s.event.Before))
		code := s.reportDeclined(ctx, router, *next.Declined, fails)
		if first == 0 && code == exitOK {
			return s.end(report.RunHeld, nil)
		}
		return code
	case first == 0 && len(s.unfinished) > 0:
		return s.end(report.RunUnchanged, nil)
	case first == 0:
		s.topics = append(s.topics, markdown.UpToDate())
		return s.runJob(ctx, ops, Job{Idle: "every environment of the workflow is up to date"}, nil)
	}
	return exitOK
}

// reportDeclined says why an environment is not deployed, and returns the exit code. A hold is only a warning, unless fails is set.
func (s *step) reportDeclined(ctx context.Context, router stage.Router, work stage.Work, fails bool) int {
	consequence := ""
	if work.State.Stops() && router.LaterStageWaits(ctx, router.Stages.Index(work.Environment)) {
		consequence = ", so no later stage starts"
	}
	why := explainDeclined(work, consequence)
	problem := why.Problem(report.Error)
	code := exitOK
	if fails || work.State == stage.Refused {
		code = max(s.fail(report.Serial(newSink(s.log)), why.Err()), s.end(report.RunFailed, nil))
	} else {
		problem.Severity = report.Warning
		s.raise(report.Serial(newSink(s.log)), problem)
	}
	s.topics = append(s.topics, markdown.Declined(work.Environment, problem, s.optionsFor(work.Environment)))
	return code
}

// explainDeclined words the reason why an environment is not deployed. consequence continues that statement.
func explainDeclined(work stage.Work, consequence string) *report.Explanation {
	effect := report.Explain("`%s` cannot be deployed%s", work.Environment, consequence)
	cause := report.ExplanationOf(work.Reason)
	if cause == nil && work.State != stage.Refused && len(work.Run.LeftOut) > 0 {
		cause = work.Run.LeftOut[0].Problem().Explanation
	}
	if cause == nil {
		return effect.Quoting(work.Reason.Error())
	}
	return cause.Advising("until then, %s", effect.Fact)
}

// stopStages warns that a job starts no later stage, although it has succeeded.
func (s *step) stopStages(environment string, e *report.Explanation) {
	cause := e.Problem(report.Warning)
	s.raise(report.Serial(newSink(s.log)), cause)
	s.topics = append(s.topics, markdown.StagesStopped(cause, s.optionsFor(environment)))
}

// previewConverge shows the approvers of a manual converge its Units, and marks those that bypass an earlier stage.
func (s *step) previewConverge(ctx context.Context, router stage.Router) (stage.Work, error) {
	name := s.own.Environment()
	own := router.Stages.Index(name)
	limits, err := router.Limits(ctx, name, s.bindingStages(router, own, name))
	if err != nil && s.own.Get(form.Approve) != "" {
		return stage.Work{}, err
	}
	s.warnOf(err, "the summary does not compare "+name+" with the source branch")
	work := router.Preview(ctx, name, limits)
	plan := stagePlan(work)
	for _, text := range limits.Warnings() {
		plan.Problems = append(plan.Problems, report.Explain("the approved deployment leaves a Unit as it is").Quoting(text).Problem(report.Warning))
	}
	if limits.Approval == nil {
		limits, err = router.Limits(ctx, name, router.Stages.Before(own, name))
		s.warnOf(err, "the summary does not compare "+name+" with the earlier stages")
	}
	plan.Warnings = map[string]string{}
	for _, f := range slices.Concat(limits.Untested, limits.Withdrawn, limits.Stale) {
		plan.Warnings[f.Unit] = f.Reason
	}
	s.announce(plan)
	return work, nil
}

// bindingStages returns the environments that limit the job of an environment in the stage with the index own.
func (s *step) bindingStages(router stage.Router, own int, environment string) []string {
	if f := s.own; !f.FollowsStages() && f.Get(form.Approve) == "" { // it bypasses the earlier stages on purpose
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

// offerRollbacks adds to the summary of a failed job the rollbacks that let the other services reach the later stages.
func (s *step) offerRollbacks(ctx context.Context, router stage.Router, index int, environment string) {
	if ctx.Err() != nil || s.all.LeftUnsavedState() {
		return
	}
	rollbacks, err := router.Rollbacks(ctx, index, environment, report.Matching(s.all, mayBeBroken))
	s.warnOf(err, "the summary offers no rollback")
	if len(rollbacks) == 0 {
		return
	}
	othersWait, err := router.OthersWait(ctx, environment, rollbacks, report.Named(s.all, report.Failed))
	s.warnOf(err, "the summary does not say whether other services wait")
	s.topics = append(s.topics, markdown.ServiceRollbacks(rollbacks, othersWait, s.optionsFor(environment)))
}

// mayBeBroken reports whether a Unit has failed, unless it was blocked before any change, or its state is locked.
func mayBeBroken(u report.UnitResult) bool {
	_, changed := u.EarlierApply()
	blockedBeforeAnyChange := u.Rejected() && !changed
	return u.Is(report.Failed) && !blockedBeforeAnyChange && !u.HasLockedState()
}

// announce writes the work of the next job to the summary. It needs at least one plan.
func (s *step) announce(plans ...markdown.StagePlan) {
	s.topics = append(s.topics, markdown.NextStage(plans, s.optionsFor(plans[0].Environment))...)
}

// optionsFor returns the options of a topic whose remedies are for an environment.
func (s *step) optionsFor(environment string) markdown.Options {
	options := s.summaryOptions()
	options.Workflow = s.workflowOfSummary(Request{Environment: environment})
	return options
}

// startSelected starts the job of the form's environment.
func (s *step) startSelected(ctx context.Context, ops Operations, stages stage.Sequence) int {
	environment := s.own.Environment()
	if index := stages.Index(environment); index >= 0 {
		s.announceApprovals(ctx, ops, environment)
		return s.start(index, []string{environment})
	}
	return s.end(report.RunFailed, errNoStage(environment))
}

// start sets the outputs that start a stage. The runner drops a job output that contains any line of a secret, and a JSON secret
// may have lines that are a single bracket. So next is a number, and next-environments is a list without brackets.
func (s *step) start(index int, environments []string) int {
	s.startedStage = true
	s.note("next: " + strings.Join(environments, ", "))
	err := s.files().Outputs([]stepfile.Output{{Name: "next", Value: strconv.Itoa(index + 1)},
		{Name: "next-environments", Value: strings.Trim(jsonList(environments), "[]")},
		{Name: "matrix", Value: `{"environment":` + jsonList(environments) + `}`}})
	if err != nil {
		return s.end(report.RunFailed, err)
	}
	return exitOK
}
