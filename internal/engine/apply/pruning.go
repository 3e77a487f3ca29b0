package apply

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// With external delivery, publishing is the deployment. So the guard against losses runs before each direct push of new manifests. A
// proposal needs no approval code, because its merge is the approval.

// Prunings are the guarded losses of a publication, sorted by Unit.
type Prunings []*planreview.Pruning

// Prunings returns those of a candidate that is published directly.
func (a *Applier) Prunings(ctx context.Context, view *environment.View, c *desired.Candidate) (Prunings, error) {
	isPayload := func(e gitstate.Edit) bool { return strings.HasPrefix(e.Path, resource.MaterializedPath+"/") }
	if a.Proposes(view) || !slices.ContainsFunc(c.Edits(), isPayload) {
		return nil, nil
	}
	after, err := view.After(c)
	if err != nil {
		return nil, err
	}
	return a.op.Runner.Prunings(ctx, view, after.State)
}

// unapproved returns those whose codes the run lacks.
func (all Prunings) unapproved() Prunings {
	return slices.DeleteFunc(slices.Clone(all), func(p *planreview.Pruning) bool { return p.Approved })
}

// Refusal returns the error of an operation that lacks some of the codes and so publishes nothing, or nil.
func (all Prunings) Refusal(op publish.Operation, environment string) error {
	var objections, codes []string
	for _, p := range all.unapproved() {
		objections = append(objections, p.Objection()...)
	}
	if len(objections) == 0 {
		return nil
	}
	for _, p := range all { // the next run needs the given codes again
		codes = append(codes, p.Approval.Code)
	}
	e := report.Explain("these manifests need an approval, so none of this change is deployed").Quoting(objections...)
	approval := strings.Join(codes, ",")
	if op == publish.Promote || op == publish.RollBack {
		return e.Advising("to approve these losses, repeat the run with %s, set to `%s`", report.Option("approve"), approval).
			Hinting("on the command line, that option needs --converge").Err()
	}
	// apply takes no code, and the progress of Stacks reads no documents.
	converge := remedy.Remedy{Operation: remedy.Converge, Environment: environment, Approval: approval,
		Resumes: op == publish.StackProgress}
	return e.Offering(converge.To(remedy.ApproveLosses)).Err()
}

// Warnings returns the warnings of a dry run, which have the codes.
func (all Prunings) Warnings() (warnings []report.Problem) {
	for _, p := range all.unapproved() {
		warnings = append(warnings, p.Warning().UnitProblem(report.Warning, p.Approval.Unit))
	}
	return warnings
}

// Codes returns the approval codes with their losses.
func (all Prunings) Codes() (codes []report.ApprovalCode) {
	for _, p := range all {
		codes = append(codes, p.Approval)
	}
	return codes
}

// ReportApproved logs the codes that a publication has used.
func (op *Operation) ReportApproved(all Prunings) {
	for _, p := range all {
		op.Report.Emit(report.Notef("APPROVED", "%s: its manifests were published with the code %s", p.Approval.Unit, p.Approval.Code))
	}
}
