package action

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/remedy"
)

// inWorkflow reports whether the step belongs to a job of the generated workflow that routes or deploys.
func (s *step) inWorkflow() bool {
	op := params.Operation(s.gh.GetInput("operation"))
	return op == params.Route || op == params.Deliver
}

// usesForm reports whether the user has started the step with the form, and so can set neither inputs nor flags.
func (s *step) usesForm() bool { return s.inWorkflow() && len(s.event.Form) > 0 }

// problemsOf describes an error in the words of the form, if the step has one.
func (s *step) problemsOf(err error) []report.Problem {
	problems := problemsOf(err)
	if !s.usesForm() {
		return problems
	}
	for i, p := range problems {
		problems[i].Message, problems[i].Fix = s.reword(p.Message), s.reword(p.Fix)
	}
	return problems
}

// fieldsByOption maps the inputs and flags that the form sets to its fields.
var fieldsByOption = map[string]string{
	"operation": "operation", "environment": "environment", "to-environment": "environment",
	"unit": "unit", "units": "unit", "name": "unit",
	"stack": remedy.ServiceField, "stacks": remedy.ServiceField, "service": remedy.ServiceField, "services": remedy.ServiceField,
	"from": "from", "from-environment": "from", "source-desired-revision": "from", "release": "from",
	"revision": "revision", "rollback-revision": "revision", "specification-revision": "revision", "hold": "revision", "to": "revision",
	"reason": "reason", "approve": "approve", "replace": "id", "lease-token": "id", "id": "id",
}

// optionMention matches the mention of an input or a flag, with its name in a group. It also matches a command up to the end of its
// clause and quoted text, which must stay as they are.
var optionMention = lazyregexp.New(`^input "([a-z-]+)"|the input ([a-z-]+)|\B--([a-z-]+)(?: \(the input [a-z-]+\))?|` +
	`gitopsctr [^;()\n]*|"[^"]*"`)

func (s *step) reword(message string) string { return s.event.Form.reword(message, s.formDefinition()) }

// reword replaces the inputs, flags and operations in a message with those of the form.
func (f form) reword(message string, definition remedy.Form) string {
	if f[remedy.EarlierServiceField] != "" { // the workflow's file may be missing from the workspace
		definition = remedy.Form{Fields: []string{remedy.EarlierServiceField}}
	}
	if f["operation"] == "reapply" {
		message = strings.NewReplacer("the operation reconcile", "the operation reapply",
			"reconcile runs one; use converge for several", "reapply runs one; start a run for each").Replace(message)
	}
	return optionMention.ReplaceAllStringFunc(message, func(mention string) string {
		if field, inForm := fieldsByOption[cmp.Or(optionMention.FindStringSubmatch(mention)[1:]...)]; inForm {
			return fmt.Sprintf("the field %q", definition.Field(field))
		}
		return mention
	})
}
