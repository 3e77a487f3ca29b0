package workflow

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// announceApprovals shows the approvers of an environment's job what the approval codes of the form allow, whatever its operation is.
// planned are the approvals of this run's plan, which is newer than any record.
func (p part) announceApprovals(ctx context.Context, name string, planned []report.ApprovalCode) Decision {
	codes := approvalCodes(p.form)
	if len(codes) == 0 {
		return Decision{}
	}
	var approvals []report.ApprovalCode
	err := p.ask(ctx, name, func(e *engine.Engine) (err error) {
		approvals, err = e.Stages.ExplainCodes(ctx, environment.Target{Environment: name}, codes)
		return err
	})
	if err != nil {
		approvals = stage.UnrecordedCodes(codes)
	}
	for _, newer := range planned {
		if i := slices.IndexFunc(approvals, func(a report.ApprovalCode) bool { return a.Code == newer.Code }); i >= 0 {
			approvals[i] = newer
		}
	}
	return warningOf(err, "the summary does not say what the approval codes approve").then(showing(markdown.Approvals(name, approvals, p.job.Page)))
}

// approvalCodes returns the codes in the field approve.
func approvalCodes(f form.Run) []string {
	if keepsResources(f) {
		return nil
	}
	return f.Words(form.Approve)
}

// keepsResources reports whether a deletion only stops managing its Units. It says so in approve, which the forms of all releases have.
func keepsResources(f form.Run) bool {
	return f.Operation() == form.Delete && f.Get(form.Approve) == "keep-resources"
}
