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
func (s *step) announceApprovals(ctx context.Context, ops Operations, name string) {
	presets := deploymentPresets(s.own, name)
	codes := words(presets[len(presets)-1]["approve"])
	if len(codes) == 0 {
		return
	}
	approvals, err := s.explainCodes(ctx, ops, name, codes)
	if err != nil {
		s.warnOf(err, "the summary does not say what the approval codes approve")
		approvals = stage.UnrecordedCodes(codes)
	}
	for _, planned := range s.previous.Run.Approvals { // this run's plan is newer than any record
		if i := slices.IndexFunc(approvals, func(a report.ApprovalCode) bool { return a.Code == planned.Code }); i >= 0 {
			approvals[i] = planned
		}
	}
	s.leading = append(s.leading, markdown.Approvals(name, approvals, s.summaryOptions()))
}

func (s *step) explainCodes(ctx context.Context, ops Operations, name string, codes []string) (approvals []report.ApprovalCode, _ error) {
	job, err := s.parsePresets([]preset{{"operation": string(params.Status), "environment": name}})
	if err != nil {
		return nil, err
	}
	req := job.Requests[0]
	req.Queued = QueuedRun{}
	req.Call = readCall{ask: func(e *engine.Engine) (err error) {
		approvals, err = e.Stages.ExplainCodes(ctx, environment.Target{Environment: name}, codes)
		return err
	}}
	_, err = ops.Run(ctx, req, report.Serial())
	return approvals, err
}
