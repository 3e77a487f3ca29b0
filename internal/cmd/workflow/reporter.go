package workflow

import (
	"cmp"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A reporter logs the problems of a job, and turns its results and errors into Decisions. Their remedies repeat the entries of one form.
type reporter struct {
	// form has the entries that are carried out, and entered those that the user has entered. They differ in the job of a
	// stage's member, and once a rollback is pinned to its commit.
	form, entered dispatch.Run
	// environment, links and workflowOf are the Job's Environment, Page and WorkflowOf.
	environment string
	links       markdown.Options
	workflowOf  func(environment string) markdown.Workflow
	// holds is nil unless the run is for a stage.
	holds *stageHolds
	log   func(report.Note)
}

func newReporter(job Job, form dispatch.Run, holds *stageHolds, log func(report.Note)) reporter {
	return reporter{
		form: form, entered: job.Form, environment: job.Environment, links: job.Page, workflowOf: job.WorkflowOf, holds: holds, log: log,
	}
}

// isMember reports whether the form is that for one member of the stage that the user has chosen.
func (r reporter) isMember() bool { return r.entered.NamesStage() && !r.form.NamesStage() }

// repeatedRun returns the run that repeats the work of this form. For the member of a stage that is the whole run, except in a rollback:
// its previous release is another one in the members that have finished.
func (r reporter) repeatedRun() dispatch.Run {
	if r.isMember() && r.form.Operation() != dispatch.Rollback {
		return r.entered
	}
	return r.form
}

// operation returns the name by which the user knows the run's operation.
func (r reporter) operation() report.Operation {
	return report.Operation(cmp.Or(r.form.Operation(), dispatch.Converge))
}

// pageOptions returns the options of a topic whose remedies are for an environment. They have the entries of a manual run. Comments do not
// repeat those, because the runner masks no secret there.
func (r reporter) pageOptions(environment string) markdown.Options {
	options := r.links
	options.Workflow = r.workflowOf(environment)
	options.Workflow.Run = r.repeatedRun()
	if r.isMember() && options.Workflow.Form.OffersStage() {
		options.Workflow.Member = markdown.Member{Environment: r.form.Environment(), Stage: r.entered.Environment(), HoldsOf: r.holds.of}
	}
	return options
}

// annotate logs problems, and returns them for the annotations.
func (r reporter) annotate(problems ...report.Problem) Decision {
	for _, group := range report.GroupProblems(problems) {
		r.log(group.Note())
	}
	return Decision{Problems: problems}
}

func (r reporter) note(text string) { r.log(report.Note{Word: "NOTE", Text: text}) }

// nothingToDo ends a job with a notice and the result unchanged.
func (r reporter) nothingToDo(reason string) Decision {
	notice := report.Problem{Severity: report.Notice, Message: "nothing to do: " + reason}
	return r.annotate(notice).merge(Decision{Result: report.RunUnchanged})
}

// addError adds an error, which may be nil, to the decision that was reached before it. It words the error with the form's entries.
func (r reporter) addError(d Decision, err error) Decision {
	if err == nil {
		return d
	}
	problems := r.problemsOf(err)
	d = d.merge(r.annotate(problems...), Decision{Exit: params.ExitCodeOf(err), Result: report.RunFailed})
	if d.hasRun() {
		return d.withTopics(markdown.NoNextJob(Problems(err)[0], r.links))
	}
	name := cmp.Or(r.form.Environment(), r.environment)
	return d.withTopics(markdown.Failure(r.operation(), name, problems, r.pageOptions(name)))
}

// problemsOf describes an error in the words of the form, if the run has one.
func (r reporter) problemsOf(err error) []report.Problem {
	if r.form.IsZero() {
		return Problems(err)
	}
	return problemsInForm(err, r.repeatedRun())
}

// taskDecision returns the decision that reports a TaskResult as it is.
func (r reporter) taskDecision(o TaskResult) Decision {
	if o.Idle != "" {
		return Decision{Problems: o.Annotated.Problems}.merge(r.nothingToDo(o.Idle))
	}
	return o.decision(r.pageOptions(o.Annotated.Environment))
}

func (r reporter) newStageRun() markdown.StageRun {
	return markdown.StageRun{Operation: r.operation(), Name: r.form.Environment()}
}

// showStage makes a StageRun the page of the job.
func (r reporter) showStage(run markdown.StageRun, selected selectedStage) Decision {
	return pageOf(markdown.Stage(run, r.pageOptions(selected.members[0])))
}

// refuseStage fails the job, and shows the cause above the topics of a StageRun.
func (r reporter) refuseStage(run markdown.StageRun, selected selectedStage, cause *report.Explanation) Decision {
	problem := cause.Problem(report.Error)
	run.Problems = append(run.Problems, problem)
	return r.annotate(problem).merge(r.showStage(run, selected), failure())
}

// announce shows the work of the next job. It needs at least one plan.
func (r reporter) announce(plans ...markdown.StagePlan) Decision {
	return pageOf(markdown.NextStage(plans, r.pageOptions(plans[0].Environment))...)
}
