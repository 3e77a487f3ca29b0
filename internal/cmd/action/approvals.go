package action

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// announceApprovals shows the approvers of an environment's job what the approval codes of the form allow, whatever its operation is.
func (j *workflowJob) announceApprovals(ctx context.Context, name string) {
	presets := deploymentPresets(j.step.own, name)
	codes := words(presets[len(presets)-1]["approve"])
	if len(codes) == 0 {
		return
	}
	approvals, err := j.explainCodes(ctx, name, codes)
	if err != nil {
		j.step.warnOf(err, "the summary does not say what the approval codes approve")
		approvals = stage.UnrecordedCodes(codes)
	}
	for _, planned := range j.step.previous.Run.Approvals { // this run's plan is newer than any record
		if i := slices.IndexFunc(approvals, func(a report.ApprovalCode) bool { return a.Code == planned.Code }); i >= 0 {
			approvals[i] = planned
		}
	}
	j.step.leading = append(j.step.leading, markdown.Approvals(name, approvals, j.step.summaryOptions()))
}

func (j *workflowJob) explainCodes(ctx context.Context, name string, codes []string) (approvals []report.ApprovalCode, _ error) {
	job, err := j.parsePresets([]preset{{"operation": string(params.Status), "environment": name}})
	if err != nil {
		return nil, err
	}
	req := job.Requests[0]
	req.Queued = QueuedRun{}
	req.Call = readCall{ask: func(e *engine.Engine) (err error) {
		approvals, err = e.Stages.ExplainCodes(ctx, environment.Target{Environment: name}, codes)
		return err
	}}
	_, err = j.ops.Run(ctx, req, report.Serial())
	return approvals, err
}
