package workflow

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Problems describes the error of a job.
func Problems(err error) []report.Problem {
	if errors.Is(err, context.Canceled) {
		return []report.Problem{{Severity: report.Error,
			Message: "the run was cancelled; completed work is published, and the next run resumes from there", Fix: "run the job again"}}
	}
	return report.Problems(err)
}

// problemsOf describes an error in the words of the form, if the run has one.
func (p part) problemsOf(err error) []report.Problem {
	if p.form.IsZero() {
		return Problems(err)
	}
	return problemsInForm(err, p.request(), p.job.Definition)
}

// problemsInForm describes an error with the fields of the form in place of the inputs and flags that they set.
func problemsInForm(err error, f form.Run, definition form.Definition) []report.Problem {
	if f.Get(form.EarlierService) != "" { // the workflow's file may be missing from the workspace
		definition = form.Definition{Fields: []form.Field{form.EarlierService}}
	}
	if refusal, ok := errors.AsType[*operation.UnpreviewedError](err); ok {
		return []report.Problem{advisingRun(refusal.Explain(), "to preview it again", f).Problem(report.Error)}
	}
	if errors.As(err, new(*promote.OutdatedError)) {
		return []report.Problem{explainOutdatedPlan(f).Quoting(err.Error()).Problem(report.Error)}
	}
	fieldFor := func(option string) report.Text {
		if field, inForm := fieldsByOption[option]; inForm {
			return report.Textf("the field %q", string(definition.Field(field)))
		}
		return nil
	}
	if invalid, ok := errors.AsType[*params.InputError](err); ok && fieldFor(invalid.Input) != nil {
		return []report.Problem{{Severity: report.Error, Message: fieldFor(invalid.Input).String() + " " + invalid.Problem, Fix: invalid.Fix}}
	}
	problems := Problems(err)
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

// explainOutdatedPlan gives the entries of the run that replaces a refused promotion. They lack the codes of its plan. Whoever has read that
// plan gets the next one to read, because its ID may never pass again.
func explainOutdatedPlan(f form.Run) *report.Explanation {
	if f.Get(form.ID) != "" {
		f = f.With(form.ID, "").As(form.PlanPromotion)
	}
	return advisingRun(report.Explain("this job changed nothing, because its plan is outdated"), "to plan it again", f.With(form.Approve, ""))
}

// advisingRun adds the advice to start a run. Unlike a remedy, it names the entries in the log too.
func advisingRun(cause *report.Explanation, purpose string, f form.Run) *report.Explanation {
	text := report.Textf("run the workflow for `%s` with the operation `%s`", f.Environment(), string(f.Operation()))
	for _, e := range f.Entries() {
		text = report.Textf("%s, `%s` set to `%s`", text, string(e.Field), e.Value)
	}
	advised := cause.Advising("%s, %s", purpose, text)
	advised.Starts = &f
	return advised
}

// fieldsByOption maps the inputs and flags that the form sets to its fields.
var fieldsByOption = map[string]form.Field{
	"operation": "operation", "environment": "environment", "to-environment": "environment",
	"unit": form.Unit, "units": form.Unit, "name": form.Unit,
	"stack": form.Service, "stacks": form.Service, "service": form.Service, "services": form.Service,
	"from": form.From, "from-environment": form.From, "source-desired-revision": form.From, "release": form.From,
	"revision": form.Revision, "rollback-revision": form.Revision, "specification-revision": form.Revision, "hold": form.Revision, "to": form.Revision,
	"reason": form.Reason, "approve": form.Approve, "replace": form.ID, "lease-token": form.ID, "id": form.ID,
}
