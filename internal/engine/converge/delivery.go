package converge

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// explainDeliveries completes the results of the Units that another controller deploys. It does so as soon as their manifests are
// published, which is before their dependencies run.
func (res result) explainDeliveries(ctx context.Context, run *report.Run) {
	res.op.Timeline.MarkPublished(ctx, run, "")
	failed := report.Matching(*run, func(u report.UnitResult) bool { return u.Outcome == report.Failed })
	behind := res.ledger.tracker.Schedule.Behind(func(name string) bool { return slices.Contains(failed, name) })
	for i, r := range run.Units {
		u := res.view.State.Unit(r.Unit)
		if u == nil || !u.DeliveredExternally() || r.Is(report.Failed) {
			continue
		}
		delivery := &run.Units[i].Delivery
		delivery.FailedDependency = behind[r.Unit]
		status, _ := res.view.State.Status(r.Unit) // an error would have stopped fill
		if status.Condition == observed.Ready && r.Is(report.Skipped, report.Waiting) {
			delivery.Published = true // perhaps by an earlier run
		}
	}
}
