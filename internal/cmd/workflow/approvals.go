package workflow

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// announceApprovals shows the approvers of an environment's job what the approval codes of the form allow, whatever its operation is.
// planned are the approvals of this run's plan, which is newer than any record.
func (p part) announceApprovals(ctx context.Context, name string, planned []report.ApprovalCode) Decision {
	codes := p.form.Codes()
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
