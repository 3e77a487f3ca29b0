package releasenotes

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// MarkPublished marks the Units of a finished run that another controller deploys, if their manifests have changed. since is the desired
// Commit before the promotion or rollback that the run has followed, or "".
func (r *Describer) MarkPublished(ctx context.Context, run *report.Run, since string) {
	since = cmp.Or(since, run.DesiredBefore)
	onlyReads := run.Operation == report.OpPlan || run.Operation == report.OpVerify || run.WouldPublish
	if onlyReads || since == run.DesiredRevision {
		return
	}
	for i, u := range run.Units {
		if kind, _ := resource.UnitKindOf(u.Kind); !kind.Materializes() {
			continue
		}
		now := r.Environments.UnitAt(ctx, run.DesiredRevision, u.Unit)
		if now == nil || !now.DeliveredExternally() {
			continue
		}
		if before := r.Environments.UnitAt(ctx, since, u.Unit); before == nil || before.PayloadDigest() != now.PayloadDigest() {
			run.Units[i].Delivery.Published = true
		}
	}
}
