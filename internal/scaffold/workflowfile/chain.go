package workflowfile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
)

// Stages start each other through job outputs. The gitopsctr step sets its output next to the position of the stage that may start,
// such as 2. The job turns that into an output that is named after the stage's job, such as deploy-prod: start. The condition of
// deploy-prod looks for this output in the jobs that it needs.
//
// The value is the fixed word "start", because the runner drops a job output that contains a secret or a line of one. That could
// happen to an environment's name or to JSON. The workflow does the translation, because only it knows the IDs of its jobs.

// A stage is a job that deploys environments.
type stage struct {
	id string
	// position counts from 1, as the Action's output next does.
	position     int
	environments []string
	promoted     bool
}

// stages returns the deployment jobs in order. A stage is called deploy-NAME after its environment, or stage-N if it has several
// environments or repeats one.
func (w Workflow) stages() (stages []stage) {
	for i, environments := range w.Stages {
		s := stage{id: dispatch.JobOf(environments[0]), position: i + 1, environments: environments}
		taken := slices.ContainsFunc(stages, func(earlier stage) bool {
			return earlier.id == s.id || slices.Contains(earlier.environments, environments[0])
		})
		if len(environments) > 1 || taken {
			s.id = fmt.Sprintf("stage-%d", s.position)
		}
		s.promoted = slices.ContainsFunc(environments, func(name string) bool { return slices.Contains(w.Promoted, name) })
		stages = append(stages, s)
	}
	return stages
}

// An output is an output of a job.
type output struct {
	Name  string
	Value expression
}

// outputs returns the outputs with which a job starts one of the given stages. The outputs for the other stages evaluate to "". All jobs
// of a matrix share their outputs, and an empty value does not overwrite the value of another job.
func (w Workflow) outputs(stages []stage) (outputs []output) {
	for _, s := range stages {
		isNext := fmt.Sprintf("steps.gitopsctr.outputs.next == '%d'", s.position)
		outputs = append(outputs, output{s.id, expression{isNext, "&& 'start' || ''"}})
		if len(s.environments) > 1 && !w.Gitea { // Gitea cannot compute a matrix
			outputs = append(outputs, output{s.id + "-environments", expression{isNext, "&& steps.gitopsctr.outputs.next-environments || ''"}})
		}
	}
	return outputs
}

// isStarted returns the condition that one of a job's needs started the stage with this ID.
func isStarted(id string) string { return "contains(needs.*.outputs." + id + ", 'start')" }

// StartedEnvironments returns the expression for a stage's matrix: the environments that the starting job listed in its output. If the
// runner dropped that output, the expression falls back to all environments of the stage.
//
// Several jobs can start the stage, because each job of a matrix looks for the next stage at another moment. The list of the last one counts.
func (j job) StartedEnvironments() expression {
	var lists []string
	for _, id := range slices.Backward(j.starters) {
		lists = append(lists, "needs."+id+".outputs."+j.ID+"-environments")
	}
	lists = append(lists, literal(jsonItems(j.Environments))+"))")
	return append(expression{"fromJSON(format('[{0}]',"}, joined("||", lists)...)
}

// isUrgent is the condition that is true for the manual operations that do not need the team's tests.
var isUrgent = func() string {
	const perLine = 5
	var lines []string
	for names := range slices.Chunk(dispatch.Having(dispatch.Urgent), perLine) {
		lines = append(lines, `"`+strings.Join(names, `", "`)+`"`)
	}
	return "contains(fromJSON('[" + strings.Join(lines, ",\n    ") + "]'), inputs.operation)"
}()

const (
	urgentRemark = "The operations in this list deploy nothing from the branch, so they run even if a test failed."
	// nothingFailed replaces the default condition success(). That would skip a job whenever a direct or indirect need was skipped, as
	// every stage without work is.
	nothingFailed = "!failure() && !cancelled()"
	// needsResults is the expression for the results of a job's needs. An update recognizes the step of job.StopIf by it.
	needsResults = "needs.*.result"
)

// waitFor makes a stage's job need its starters and the team's test jobs, and sets the conditions under which the stage does not deploy.
//
// If a needed job failed, j.If skips the stage, so that no approver is asked. If a needed job was cancelled or a test was skipped,
// j.StopIf fails the stage in its first step. Skipping it in these cases could let the run succeed although nothing was deployed.
func (j *job) waitFor(tests []string) {
	j.Needs = slices.Concat(j.starters, tests)
	notPassed := []string{"contains(" + needsResults + ", 'failure')", "contains(" + needsResults + ", 'cancelled')"}
	switch {
	case len(j.Needs) == 1:
		j.If = expression{"needs.route.outputs." + j.ID + " == 'start'"}
	case len(tests) == 0:
		j.Remark = "Runs even if an earlier stage was skipped."
		j.If = expression{nothingFailed, "&& " + isStarted(j.ID)}
		j.StopIf = joined("||", notPassed)
	default:
		for _, test := range tests {
			notPassed = append(notPassed, "needs."+test+".result != 'success'")
		}
		j.Remark = urgentRemark
		j.If = expression{"!cancelled() && " + isStarted(j.ID), "&& (!failure() || " + isUrgent + ")"}
		j.StopIf = expression{"!" + isUrgent}.and(joined("||", notPassed))
	}
}
