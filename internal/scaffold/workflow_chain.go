package scaffold

import (
	"fmt"
	"slices"
	"strings"
)

// A job starts a later stage through an output that is named after the stage's job and has the value "start". The runner drops an
// output that contains a secret or a line of one, so the value is neither an environment's name nor JSON. It is derived from the
// Action's output next, because an update may keep an Action that is older than this binary.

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
		s := stage{id: "deploy-" + strings.ReplaceAll(environments[0], ".", "-"), position: i + 1, environments: environments}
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

// outputs returns the outputs of a job that may start the stages. Unused ones are empty, so that the jobs of a matrix do not
// overwrite each other's.
func (w Workflow) outputs(stages []stage) (outputs []output) {
	if w.passesNext {
		outputs = append(outputs, output{"next", expression{"steps.gitopsctr.outputs.next"}})
	}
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

// StartedEnvironments returns the list for a stage's matrix.
func (j job) StartedEnvironments() expression {
	return expression{
		"fromJSON(format('[{0}]', join(needs.*.outputs." + j.ID + "-environments, '')",
		"|| " + literal(jsonItems(j.Environments)) + "))",
	}
}

const (
	// isUrgent is the condition that is true for the manual operations that do not need the team's tests.
	isUrgent     = `contains(fromJSON('["rollback", "hold", "recover", "status"]'), inputs.operation)`
	urgentRemark = "The operations in this list deploy nothing from the branch, so they run even if a test failed."
	// nothingFailed replaces a job's default condition, which would skip it after any skipped job, even an indirect need.
	nothingFailed = "!failure() && !cancelled()"
	// needsResults identifies the step that checks the results of a stage's needs.
	needsResults = "needs.*.result"
)

// waitFor sets the conditions of a stage's job, and adds the team's tests to its needs. A failure skips the job, so that no approver
// is asked. A cancelled job or a skipped test fails it instead, because the run could otherwise succeed without deploying.
func (j *job) waitFor(tests []string) {
	j.Needs = append(j.Needs, tests...)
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
