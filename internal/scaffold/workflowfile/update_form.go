package workflowfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
)

// mostFields is the number of fields that every version of GitHub accepts in a form.
const mostFields = 10

// formIn returns the fields of a workflow's form, or nil.
func formIn(workflow *yaml.Node) *yaml.Node {
	return field(workflow, "on", "workflow_dispatch", "inputs")
}

// readsStack matches an expression that reads the field dispatch.Stack. It captures the text on both sides of the name.
var readsStack = regexp.MustCompile(`(\binputs(?:\.|\['))stack([^\w-]|$)`)

// withServiceField returns a workflow in which the field dispatch.Stack, which jobs refuse, is named service. The field keeps the team's
// settings, and all expressions follow it.
func withServiceField(text string, gitea bool) (renamed string, warnings []string, err error) {
	workflow := parseNode(text)
	inputs := formIn(workflow)
	if field(inputs, string(dispatch.Stack)) == nil {
		return text, nil, nil
	}
	service := field(inputs, string(dispatch.Service))
	if isOwn := service != nil && !strings.Contains(textOf(field(service, "description")), "only this service"); isOwn {
		return "", nil, &AmbiguousEditError{"the form's field stack must be named service, and you have a field of that name", "give yours another name"}
	}
	remove(inputs, string(dispatch.Service))
	inputs.Content[2*slices.Index(keys(inputs), string(dispatch.Stack))].Value = string(dispatch.Service)
	rewrite(workflow, func(text string) string { return readsStack.ReplaceAllString(text, "${1}service$2") })
	data, err := encodeWorkflow(withAliases(workflow, gitea))
	return string(data), []string{"the form's field stack is now named service; correct any script that starts the workflow with it"}, err
}

// warnOfLongForm warns if the update takes a form with fields of the team beyond the limit.
func (u *update) warnOfLongForm(inputs *yaml.Node) {
	before, now := len(keys(formIn(parseNode(u.existing)))), len(keys(inputs))
	if now > mostFields && before <= mostFields && !u.Gitea {
		u.warnings = append(u.warnings, fmt.Sprintf("the form now has %d fields; if your version of GitHub allows only %d, remove one of yours",
			now, mostFields))
	}
}
