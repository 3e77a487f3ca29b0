package converge

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// explainDeliveries completes the results of the Units that another controller deploys.
func (res result) explainDeliveries(ctx context.Context, run *report.Run) {
	res.op.Timeline.MarkPublished(ctx, run, "")
	for i, r := range run.Units {
		u := res.view.State.Unit(r.Unit)
		if u == nil || !u.DeliveredExternally() || r.Is(report.Failed) {
			continue
		}
		status, _ := res.view.State.Status(r.Unit) // an error would have stopped fill
		if status.Condition == observed.Ready && r.Is(report.Skipped, report.Waiting) {
			run.Units[i].Delivery.Published = true // perhaps by an earlier run
		}
	}
}
