package action

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/form"
)

// The form's environment can name a stage, whose environments are its members (docs/spec/stages.md, "A run for a stage"). Each job
// carries out the part of one member, as in a run for that environment alone.

// A selectedStage is the stage that a form names.
type selectedStage struct {
	index   int
	members []string
}

// selectStage resolves the form's environment.
func (j *workflowJob) selectStage() (selectedStage, error) {
	choice := j.step.own.Environment()
	member, _ := form.StageMember(choice)
	index := j.stages.IndexOfParallel(member)
	if index < 0 {
		return selectedStage{}, errNoStage(choice)
	}
	return selectedStage{index, j.stages[index]}, nil
}

// memberValues holds one value of an output of route for each member. A value has no space, and may be empty.
type memberValues map[string]string

func parseMemberValues(text string) memberValues {
	values := memberValues{}
	for entry := range strings.FieldsSeq(text) {
		if name, value, found := strings.Cut(entry, "="); found {
			values[name] = value
		}
	}
	return values
}

func (v memberValues) String() string {
	var entries []string
	for _, name := range slices.Sorted(maps.Keys(v)) {
		entries = append(entries, fmt.Sprintf("%s=%s", name, v[name]))
	}
	return strings.Join(entries, " ")
}
