package action

import (
	"errors"
	"maps"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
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
	if !s.usesForm() {
		return problemsOf(err)
	}
	return s.event.Form.problemsOf(err, s.formDefinition())
}

// problemsOf describes an error with the fields of the form in place of the inputs and flags that they set.
func (f form) problemsOf(err error, definition remedy.Form) []report.Problem {
	if f[remedy.EarlierServiceField] != "" { // the workflow's file may be missing from the workspace
		definition = remedy.Form{Fields: []string{remedy.EarlierServiceField}}
	}
	if refusal, ok := errors.AsType[*operation.UnpreviewedError](err); ok {
		return []report.Problem{refusal.Explain().Advising("to preview it again, %s", f.instruction()).Problem(report.Error)}
	}
	if errors.As(err, new(*promote.OutdatedError)) {
		return []report.Problem{f.explainOutdatedPlan().Quoting(err.Error()).Problem(report.Error)}
	}
	fieldFor := func(option string) report.Text {
		if field, inForm := fieldsByOption[option]; inForm {
			return report.Textf("the field %q", definition.Field(field))
		}
		return nil
	}
	if invalid, ok := errors.AsType[*InputError](err); ok && fieldFor(invalid.Input) != nil {
		return []report.Problem{{Severity: report.Error, Message: fieldFor(invalid.Input).String() + " " + invalid.Problem, Fix: invalid.Fix}}
	}
	problems := problemsOf(err)
	for i, p := range problems {
		if p.Explanation == nil || p.Position != (report.Position{}) { // a finding in a document has its own Fix
			continue
		}
		if inForm := p.Explanation.NamingOptions(fieldFor); inForm.String() != p.Explanation.String() {
			problems[i] = inForm.Problem(p.Severity)
		}
	}
	return problems
}

// explainOutdatedPlan gives the entries of the run that replaces a refused promotion. They lack its codes, which were those of its plan.
func (f form) explainOutdatedPlan() *report.Explanation {
	f = maps.Clone(f)
	delete(f, "approve")
	return report.Explain("this job changed nothing, because its plan is outdated").Advising("to plan it again, %s", f.instruction())
}

// instruction says how to start another run with the entries of this one.
func (f form) instruction() report.Text {
	text := report.Textf("run the workflow for `%s` with the operation `%s`", f["environment"], f["operation"])
	for _, e := range f.manualRun().Entries[1:] {
		text = report.Textf("%s, `%s` set to `%s`", text, e.Field, e.Value)
	}
	return text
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
