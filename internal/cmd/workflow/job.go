// Package workflow implements the jobs of the generated workflow. Route and Deliver take a Job, run operations through a Runner, and
// return a Decision. They know neither the runner's files nor its commands: the Action reads the Job, and writes the Decision.
//
// The workflow deploys environments in stages, such as dev, then staging, then prod. Its first job is Route, and the job of each stage is
// Deliver. Both end by looking for the next stage that has work. A job that fails, is replaced in its queue or leaves work undone names
// none, so no later stage starts.
package workflow

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A Job has the facts of one job of the workflow.
type Job struct {
	// ID is the job's key in the workflow's file.
	ID      string
	Trigger Trigger
	// Form has the entries of a manual run, and is zero for other events. Definition describes the workflow's form.
	Form       dispatch.Run
	Definition dispatch.Definition
	// Stages are the environments that the workflow deploys, and Omitted those that the team has left out.
	Stages, Omitted stage.Sequence
	SourceBranch    string
	// ChoosesCommit is set if the job's inputs may select another commit than that of the run.
	ChoosesCommit bool
	// Environment is the one whose credentials the job has, or "".
	Environment string
	// Plans is set in the jobs plan-promotion and start-promotion. With RequiresCodes, a promotion does not start without its approval codes.
	Plans, RequiresCodes bool
	// Bindings are those that Route has returned.
	Bindings Bindings
	// Directory is the working directory, in the Workspace.
	Directory, Workspace string
	// Page has the links of the job's page. WorkflowOf returns the workflow that deploys an environment.
	Page       markdown.Options
	WorkflowOf func(environment string) markdown.Workflow
	// Masked returns a run without the forge's secrets, which the runner does not mask in an artifact.
	Masked func(report.Run) report.Run
}

// A Trigger is the event that has started the run.
type Trigger struct {
	RunID       int64
	Ref, Commit string
	// Before is the commit on which a push builds. It is "" for other events, a new branch and a force-push.
	Before    string
	Scheduled bool
}

// A part is a Job, narrowed to the entries that it carries out: for one member of a stage, or at the commit that its preview showed.
// It never changes.
type part struct {
	job    Job
	runner Runner
	form   dispatch.Run
	// holds is nil unless the run is for a stage.
	holds *stageHolds
}

// decide applies a function to the whole of a Job.
func decide(ctx context.Context, job Job, runner Runner, do func(part, context.Context) (Decision, error)) Decision {
	p := part{job: job, runner: runner, form: job.Form}
	if err := checkDefinition(job.Definition, job.Form); err != nil {
		return p.conclude(Decision{}, err)
	}
	selected, err := p.selectStage()
	if !job.Form.NamesStage() || err != nil { // do reports an unknown stage
		return p.conclude(do(p, ctx))
	}
	p.holds = p.holdsOfStage(ctx, selected.members)
	d := p.conclude(do(p, ctx))
	return d.then(warningOf(p.holds.err, "the advised lift lacks the holds of the other environments"))
}

// with returns the part that carries out other entries.
func (p part) with(entries dispatch.Run) part {
	p.form = entries
	return p
}

// member returns the part of one member of the run's stage.
func (p part) member(name string) part { return p.with(p.form.In(name)) }

func (p part) isMember() bool { return p.job.Form.NamesStage() && !p.form.NamesStage() }

// request returns the run that repeats the part. For the member of a stage that is the whole run, except in a rollback: its previous
// release is another one in the members that have finished.
func (p part) request() dispatch.Run {
	if p.isMember() && p.form.Operation() != dispatch.Rollback {
		return p.job.Form
	}
	return p.form
}

// operation returns the name by which the user knows the run's operation.
func (p part) operation() report.Operation {
	return report.Operation(cmp.Or(p.form.Operation(), dispatch.Converge))
}

// page returns the options of a topic whose remedies are for an environment. They have the entries of a manual run. Comments do not repeat
// those, because the runner masks no secret there.
func (p part) page(environment string) markdown.Options {
	options := p.job.Page
	options.Workflow = p.job.WorkflowOf(environment)
	options.Workflow.Run = p.request()
	if p.isMember() && options.Workflow.Form.OffersStage() {
		options.Workflow.Member = markdown.Member{Environment: p.form.Environment(), Stage: p.job.Form.Environment(), HoldsOf: p.holds.of}
	}
	return options
}
