package action

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The generated workflow deploys environments in stages, such as dev, then staging, then prod. Its first job runs the operation route,
// and the job of each stage runs deliver. Both end by looking for the next stage that has work, and set their output next to its
// number, which starts that stage's job. A job that fails, is replaced in its queue or leaves work undone does not set the output, so no
// later stage starts. A stage.Router makes these decisions, and this package reports them.

// A workflowJob has what the operations route and deliver share. They choose the Requests, and their step runs and reports them.
type workflowJob struct {
	step   *step
	ops    Operations
	stages stage.Sequence
	// unfinished are the promotions that the job has left alone. startedStage is set once it has started another job.
	unfinished   []stage.UnfinishedPromotion
	startedStage bool
}

func newWorkflowJob(s *step, ops Operations) *workflowJob {
	return &workflowJob{step: s, ops: ops, stages: stage.ParseSequence(s.gh.Getenv(form.StagesVariable))}
}

// run executes the step's operation, and returns its exit code.
func (j *workflowJob) run(ctx context.Context) int {
	if selected, err := j.selectStage(); err == nil && j.step.own.NamesStage() {
		j.step.holdsOn = j.holdsOn(ctx, selected.members)
	}
	if j.step.gh.GetInput("operation") == string(params.Route) {
		return j.reportUnfinished(routing{j}.route(ctx))
	}
	return j.reportUnfinished((&delivery{workflowJob: j}).deliver(ctx))
}

func (j *workflowJob) runJob(ctx context.Context, job Job, err error) int {
	return j.step.runJob(ctx, j.ops, job, err)
}

// idle ends the job because it has nothing to do.
func (j *workflowJob) idle(ctx context.Context, reason string) int {
	return j.runJob(ctx, Job{Idle: reason}, nil)
}

// fail ends the job with an error.
func (j *workflowJob) fail(err error) int { return j.step.end(report.RunFailed, err) }

func (j *workflowJob) raise(problems ...report.Problem) {
	j.step.raise(report.Serial(newSink(j.step.log)), problems...)
}

// parsePresets parses the presets into one Job, and makes two more outcomes fail its requests. One is a stale commit, which means that a
// newer one was applied already. The other applies to a manual run for one environment: nothing was deployed, because Units are waiting.
func (j *workflowJob) parsePresets(presets []preset) (all Job, err error) {
	for _, p := range presets {
		job, err := Parse(p.over(j.step.gh.GetInput), j.step.event, j.step.process.Dir)
		if err != nil {
			return all, err
		}
		for _, req := range job.Requests {
			req.SourceBranchNamed = true // the job route names it, and stops a run on any other branch
			req.FailOn.Stale = true
			req.FailOn.ExceptLeftOut = true
			req.FailOn.Idle = !j.step.own.FollowsStages() && req.Operation != params.Status
			all.Requests = append(all.Requests, req)
		}
		all.Idle = job.Idle
		all.Warnings = append(all.Warnings, job.Warnings...)
	}
	return all, nil
}

func errNoStage(environment string) error {
	return &InputError{"environment", fmt.Sprintf("is %q, which is not in %s", environment, form.StagesVariable), "run gitopsctr create workflow --force"}
}

// directory returns the step's working directory.
func (j *workflowJob) directory() string {
	return platform.Absolute(j.step.process.Dir, j.step.gh.GetInput("working-directory"))
}
