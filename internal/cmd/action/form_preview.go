package action

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine/hold"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/recovery"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// previewEffects shows the approvers an operation that has no input for a dry run; form.preview has the others. A failure is only a
// warning, because the environment's job has more access, and these operations are needed during incidents.
func (s *step) previewEffects(ctx context.Context, ops Operations, req Request) {
	switch call := req.Call.(type) {
	case *engineCall[hold.Request]:
		call.Request.Dry = true
	case *engineCall[reconcile.Request]:
		call.Request.Dry = true
	case *engineCall[recovery.RecoverLeasesRequest]:
		call.Request.Dry = true
	default:
		return
	}
	req.Review.Approvals = nil
	done, err := ops.Run(ctx, req, report.Serial())
	if err != nil {
		s.warnOf(err, "the operation cannot be previewed")
		done.Effects = &report.Effects{Notes: []string{"The operation cannot be previewed, and will probably fail: " + s.event.Form.reword(err.Error())}}
	}
	s.topics = append(s.topics, markdown.Effects(s.operation(), req.Environment, *done.Effects, nil, markdown.Options{}))
}
