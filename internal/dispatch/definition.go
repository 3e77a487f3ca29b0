package dispatch

import (
	"slices"
	"strconv"
	"strings"
)

// A Definition describes one generated workflow and its form. The zero value stands for a new workflow.
type Definition struct {
	Operations   []Operation
	Environments []string
	// HasStackField is set if the form has the field Stack.
	HasStackField bool
	// Unbound is set if the workflow does not pass the effects of a preview on to its job.
	Unbound bool
	// StageJobs has the ID of each stage's job, by the number that starts it. It is empty if the jobs are unknown.
	StageJobs map[string]string
}

// BindsPreview is the expression with which a workflow passes the effects of a preview on to its job.
const BindsPreview = "needs.route.outputs.previewed-effects"

// Lacks reports whether the workflow must be updated before its form has an operation.
func (d Definition) Lacks(op Operation) bool {
	return len(d.Operations) > 0 && !slices.Contains(d.Operations, op)
}

// Serves reports whether the form can select an environment.
func (d Definition) Serves(environment string) bool {
	return len(d.Environments) == 0 || slices.Contains(d.Environments, environment)
}

// OffersStage reports whether the form can select a stage.
func (d Definition) OffersStage() bool {
	return slices.ContainsFunc(d.Environments, func(choice string) bool { return strings.HasPrefix(choice, StagePrefix) })
}

// Unserved returns those environments of the stage with an index for which the workflow would start no job. That happens if the team has
// edited StagesVariable, and has not updated the workflow.
func (d Definition) Unserved(stages [][]string, index int, environments []string) []string {
	job, exists := d.StageJobs[strconv.Itoa(index+1)]
	if len(d.StageJobs) > 0 && !exists {
		return environments
	}
	for _, served := range slices.Concat(stages...) {
		if job == JobOf(served) {
			return slices.DeleteFunc(slices.Clone(environments), func(name string) bool { return JobOf(name) == job })
		}
	}
	return nil
}
