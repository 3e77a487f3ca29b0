// Package workflow implements the jobs of the generated workflow. Route and Deliver take a Job, run operations through a Runner, and
// return a Decision. They know neither the runner's files nor its commands: the Action reads the Job, and writes the Decision.
//
// The workflow deploys environments in stages, such as dev, then staging, then prod. Its first job is Route, and the job of each stage is
// Deliver. Both end by looking for the next stage that has work. A job that fails, is replaced in its queue or leaves work undone names
// none, so no later stage starts.
//
// A routeJob or a deliverJob takes the decisions. Each works through three values that are made for one form: operations run the engine,
// a reporter words the results, and a starter names the jobs that follow.
package workflow

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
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

// decide checks the workflow's definition, and calls do for the work of a Job. do gets the holds of the stage if the run is for one.
func decide(ctx context.Context, job Job, runner Runner, do func(*stageHolds) (Decision, error)) Decision {
	r := newReporter(job, job.Form, nil, runner.Log)
	if err := checkDefinition(job.Definition, job.Form); err != nil {
		return r.addError(Decision{}, err)
	}
	selected, err := job.selectStage()
	if !job.Form.NamesStage() || err != nil { // do reports an unknown stage
		return r.addError(do(nil))
	}
	holds := newStageHolds(ctx, runner, selected.members)
	d := r.addError(do(holds))
	return d.merge(warningOf(holds.err, "the advised lift lacks the holds of the other environments"))
}

// stageIndex returns the index of the job's stage, or -1.
func (j Job) stageIndex() int { return j.Stages.IndexOfJob(j.Environment, j.ID) }

// bindingStages returns the environments that limit a run of a form in an environment of the stage with the index own.
func (j Job) bindingStages(f dispatch.Run, own int, environment string) []string {
	if approves := len(f.Codes()) > 0 || f.KeepsResources(); !f.FollowsStages() && !approves { // it bypasses the earlier stages on purpose
		return nil
	}
	return j.Stages.Before(own, environment)
}

// A selectedStage is the stage that a form names in place of an environment. Its environments are its members. The job of each member
// carries out the form as a run for that environment alone would.
type selectedStage struct {
	index   int
	members []string
}

// selectStage resolves the form's environment.
func (j Job) selectStage() (selectedStage, error) {
	choice := j.Form.Environment()
	member, _ := dispatch.StageMember(choice)
	index := j.Stages.IndexOfParallel(member)
	if index < 0 {
		return selectedStage{}, errNoStage(choice)
	}
	return selectedStage{index, j.Stages[index]}, nil
}

func errNoStage(environment string) error {
	return &params.InputError{Input: "environment", Problem: fmt.Sprintf("is %q, which is not in %s", environment, dispatch.StagesVariable),
		Fix: "run gitopsctr create workflow --force"}
}
