package workflow

import (
	"context"
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Problems describes the error of a job.
func Problems(err error) []report.Problem {
	if !errors.Is(err, context.Canceled) {
		return report.Problems(err)
	}
	fix := "run the job again"
	if cancelled, ok := errors.AsType[*converge.CancelledError](err); ok {
		fix = "run the workflow with " + string(dispatch.Reapply) + " for " + strings.Join(cancelled.Remaining, ",")
	}
	return []report.Problem{{Severity: report.Error,
		Message: "the run was cancelled; completed work is published, and the next run resumes from there", Fix: fix}}
}

// problemsInForm describes an error with the fields of the form in place of the inputs and flags that they set.
func problemsInForm(err error, f dispatch.Run) []report.Problem {
	if refusal, ok := errors.AsType[*operation.UnpreviewedError](err); ok {
		return []report.Problem{advisingRun(refusal.Explain(), "to preview it again", f).Problem(report.Error)}
	}
	if errors.As(err, new(*promote.OutdatedError)) {
		return []report.Problem{explainOutdatedPlan(f).Quoting(err.Error()).Problem(report.Error)}
	}
	fieldFor := func(option string) report.Text {
		if field, inForm := fieldsByOption[option]; inForm {
			return report.Textf("the field %q", string(field))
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

// explainOutdatedPlan advises the run that replaces a refused promotion, without the approval codes of the outdated plan. If the form
// named a plan ID, the advice is a new plan, because that ID may never be valid again.
func explainOutdatedPlan(f dispatch.Run) *report.Explanation {
	if f.Get(dispatch.ID) != "" {
		f = f.With(dispatch.ID, "").As(dispatch.PlanPromotion)
	}
	return advisingRun(report.Explain("this job changed nothing, because its plan is outdated"), "to plan it again", f.With(dispatch.Approve, ""))
}

// advisingRun adds the advice to start a run. Unlike a remedy, it names the entries in the log too.
func advisingRun(cause *report.Explanation, purpose string, f dispatch.Run) *report.Explanation {
	text := report.Textf("run the workflow for `%s` with the operation `%s`", f.Environment(), string(f.Operation()))
	for _, e := range f.Entries() {
		text = report.Textf("%s, `%s` set to `%s`", text, string(e.Field), e.Value)
	}
	advised := cause.Advising("%s, %s", purpose, text)
	advised.Starts = &f
	return advised
}

// fieldsByOption maps the inputs and flags that the form sets to its fields.
var fieldsByOption = map[string]dispatch.Field{
	"operation": "operation", "environment": "environment", "to-environment": "environment",
	"unit": dispatch.Unit, "units": dispatch.Unit, "name": dispatch.Unit,
	"stack": dispatch.Service, "stacks": dispatch.Service, "service": dispatch.Service, "services": dispatch.Service,
	"from": dispatch.From, "from-environment": dispatch.From, "source-desired-revision": dispatch.From, "release": dispatch.From,
	"revision": dispatch.Revision, "rollback-revision": dispatch.Revision, "specification-revision": dispatch.Revision, "hold": dispatch.Revision, "to": dispatch.Revision,
	"reason": dispatch.Reason, "approve": dispatch.Approve, "replace": dispatch.ID, "lease-token": dispatch.ID, "id": dispatch.ID,
}
