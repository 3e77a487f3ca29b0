package workflowfile

import (
	"fmt"

	"go.yaml.in/yaml/v3"
)

// mostFields is the number of fields that every version of GitHub accepts in a form.
const mostFields = 10

// formIn returns the fields of a workflow's form, or nil.
func formIn(workflow *yaml.Node) *yaml.Node {
	return field(workflow, "on", "workflow_dispatch", "inputs")
}

// warnOfLongForm warns if the update takes a form with fields of the team beyond the limit.
func (u *update) warnOfLongForm(inputs *yaml.Node) {
	before, now := len(keys(formIn(parseNode(u.existing)))), len(keys(inputs))
	if now > mostFields && before <= mostFields && !u.Gitea {
		u.warnings = append(u.warnings, fmt.Sprintf("the form now has %d fields; if your version of GitHub allows only %d, remove one of yours",
			now, mostFields))
	}
}
