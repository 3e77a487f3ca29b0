package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// The generated workflow deploys environments in stages, such as dev, then staging, then prod. Its first job runs the operation route,
// and the job of each stage runs deliver. Both end by looking for the next stage that has work, and set their output next to its
// number, which starts that stage's job. A job that fails, is replaced in its queue or leaves work undone does not set the output, so no
// later stage starts. A stage.Router makes these decisions, and this package reports them.

// route implements the first job of the generated workflow. It checks a manual run before anyone is asked to approve it, and
// starts the first stage.
func (s *step) route(ctx context.Context, ops Operations) int {
	f := s.own
	router := s.newRouter(ops)
	if err := s.checkRoute(router.Stages); err != nil {
		return s.end(report.RunFailed, err)
	}
	if f.FollowsStages() {
		s.warnOfNewEnvironments(ctx, router)
		return s.startNextStage(ctx, ops, router, 0)
	}
	if f.NamesStage() {
		return s.routeStage(ctx, ops)
	}
	// A status ends in this job, and a promotion continues in the job plan-promotion. All other operations start the environment's job.
	if f.Operation() == form.Status || f.Operation().Has(form.Promotes) {
		return s.runDry(ctx, ops)
	}
	shown, code := s.previewForm(ctx, ops, router)
	if code != exitOK {
		return code
	}
	if err := s.passOn(shown); err != nil {
		return s.end(report.RunFailed, err)
	}
	return s.startSelected(ctx, ops, router.Stages)
}

// previewForm shows the approvers of the form's environment what its job would do. It returns that preview and an exit code.
func (s *step) previewForm(ctx context.Context, ops Operations, router stage.Router) (shown preview, code int) {
	f := s.own
	job, err := s.parsePresets(deploymentPresets(f, f.Environment())) // report wrong inputs now, before the approval
	if err != nil {
		return preview{}, s.end(report.RunFailed, err)
	}
	for _, req := range job.Requests {
		shown = shown.with(s.previewEffects(ctx, ops, req))
	}
	if isMisentered(shown.err) {
		return preview{}, s.end(report.RunFailed, shown.err)
	}
	if code := s.runDry(ctx, ops); code != exitOK {
		return preview{}, code
	}
	if !f.DeploysCommit() {
		shown = shown.with(s.previous, nil)
		mayBeIdle := f.Operation() == form.LiftHold || (s.previous.Rollback != nil && !s.previous.Rollback.Publishes)
		shown.idle = mayBeIdle && shown.err == nil && len(shown.ids) == 0
		return shown, exitOK
	}
	work, err := s.previewConverge(ctx, router)
	if err != nil {
		return preview{}, s.end(report.RunFailed, err)
	}
	return preview{ids: work.EffectIDs, err: work.Err, idle: work.State == stage.UpToDate && len(work.Objections) == 0}, exitOK
}

// warnOfNewEnvironments warns about each environment that the workflow neither deploys nor omits.
func (s *step) warnOfNewEnvironments(ctx context.Context, router stage.Router) {
	names, err := router.Unlisted(ctx, stage.ParseSequence(s.gh.Getenv(form.OmittedVariable)))
	s.warnOf(err, "cannot look for new environments")
	for _, name := range names {
		s.warn("this workflow does not deploy the environment "+name,
			"run gitopsctr create workflow --force, or list it in the workflow's variable "+form.OmittedVariable)
	}
}

// checkRoute checks the run's branch, the list of stages and the form.
func (s *step) checkRoute(stages stage.Sequence) error {
	branch := cmp.Or(s.gh.GetInput("source-branch"), s.event.DefaultBranch)
	if s.event.Ref != "refs/heads/"+strings.TrimPrefix(branch, "refs/heads/") {
		return fmt.Errorf("the run is for %s, but only %s is deployed; start it on that branch", s.event.Ref, branch)
	}
	if len(stages) == 0 {
		return errors.New(form.StagesVariable + " is not set; run gitopsctr create workflow --force")
	}
	return checkForm(s.own, s.formDefinition())
}

// deliver implements the jobs that have credentials. It plans a promotion, or deploys one environment of a stage.
func (s *step) deliver(ctx context.Context, ops Operations) int {
	f := s.own
	if f.NamesStage() {
		return s.deliverMember(ctx, ops)
	}
	router := s.newRouter(ops)
	environment := s.gh.GetInput("environment")
	var err error
	if s.own, err = pinRollback(f, s.gh.GetInput(rollbackRevision)); err != nil {
		return s.end(report.RunFailed, err)
	}
	if s.gh.GetInput("plan") == "true" {
		return s.planPromotion(ctx, ops, router.Stages)
	}
	own := router.Stages.IndexOfJob(environment, s.gh.Getenv("GITHUB_JOB"))
	switch {
	case own < 0:
		return s.end(report.RunFailed, errNoStage(environment))
	case !f.FollowsStages() && f.Environment() != environment: // Gitea starts all jobs of a matrix
		return s.runJob(ctx, ops, Job{Idle: "the run is for " + f.Environment()}, nil)
	}
	return s.deliverStage(ctx, ops, router, own, environment)
}

// deliverStage deploys one environment of the stage with the index own, and starts the next stage if its own has no work left.
func (s *step) deliverStage(ctx context.Context, ops Operations, router stage.Router, own int, environment string) int {
	f := s.own
	limits, err := router.Limits(ctx, environment, s.bindingStages(router, own, environment))
	if err != nil {
		return s.end(report.RunFailed, err)
	}
	if objections := router.Objections(ctx, environment, limits); len(objections) > 0 {
		return s.decline(environment, objections)
	}
	if err := s.checkPreviewed(ctx, ops, router, environment, limits); err != nil {
		return s.end(report.RunFailed, err)
	}
	code := s.deploy(ctx, ops, environment, limits)
	if !f.FollowsStages() || own == len(router.Stages)-1 {
		return code
	}
	if code != exitOK {
		s.offerRollbacks(ctx, router, own, environment)
		return code
	}
	unfinished, err := router.Unfinished(ctx, own, environment, limits)
	if err != nil {
		return s.end(report.RunFailed, err)
	}
	if len(unfinished) > 0 {
		if !router.LaterStageWaits(ctx, own) {
			return exitOK
		}
		s.stopStages(environment, report.Explain("this job starts no later stage, because work is left in %s", report.AllNames(unfinished)).
			Advising("the job that finishes it continues, or else the next push or scheduled run"))
		return exitOK
	}
	return s.startNextStage(ctx, ops, router, own+1)
}

// deploy runs the form's operation in an environment.
func (s *step) deploy(ctx context.Context, ops Operations, name string, limits stage.Limits) int {
	job, err := s.parsePresets(deploymentPresets(s.own, name))
	for i := range job.Requests {
		req := &job.Requests[i]
		req.FixedProducers = limits.Producers
		req.FailOn.ExceptHeld = limits.Independent && s.own.FollowsStages()
		if call, converges := req.Call.(*convergeCall); converges {
			limits.Restrict(call.Request)
		}
		if call, promotes := req.Call.(*promoteCall); promotes {
			call.Request.Deploys = true
		}
		s.bind(*req)
	}
	job.Warnings = append(job.Warnings, limits.Warnings()...)
	return s.runJob(ctx, ops, job, err)
}

// decline ends the job with the result stale.
func (s *step) decline(name string, findings []stage.Finding) int {
	problem := report.Explain("commit `%s` was not deployed", report.Abbreviate(s.event.SHA)).Quoting(stage.Describe(findings)).
		Advising("the run of a newer commit deploys the changes that remain; to start one, run the workflow with `converge` for `%s`", form.AllStages).
		Problem(report.Error)
	s.raise(report.Serial(newSink(s.log)), problem)
	s.topics = append(s.topics, markdown.Declined(name, problem, s.optionsFor(name)))
	return max(exitFailed, s.end(report.RunStale, nil))
}

func errNoStage(environment string) error {
	return &InputError{"environment", fmt.Sprintf("is %q, which is not in %s", environment, form.StagesVariable), "run gitopsctr create workflow --force"}
}

// parsePresets parses the presets into one Job, and makes two more outcomes fail its requests. One is a stale commit, which means that a
// newer one was applied already. The other applies to a manual run for one environment: nothing was deployed, because Units are waiting.
func (s *step) parsePresets(presets []preset) (all Job, err error) {
	for _, p := range presets {
		job, err := Parse(p.over(s.gh.GetInput), s.event, s.process.Dir)
		if err != nil {
			return all, err
		}
		for _, req := range job.Requests {
			req.SourceBranchNamed = true // the job route names it, and stops a run on any other branch
			req.FailOn.Stale = true
			req.FailOn.ExceptLeftOut = true
			req.FailOn.Idle = !s.own.FollowsStages() && req.Operation != params.Status
			all.Requests = append(all.Requests, req)
		}
		all.Idle = job.Idle
		all.Warnings = append(all.Warnings, job.Warnings...)
	}
	return all, nil
}
