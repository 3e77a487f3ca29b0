package delivery

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// planFailedJobs replaces the failed Jobs that a release is to run again, and warns about the others. A Job runs only once, so applying
// its unchanged manifest starts nothing.
func (pl *planner) planFailedJobs(ctx context.Context, set *changeSet) {
	set.reruns = map[manifest.Key]string{}
	for _, w := range set.writes {
		if !w.keepsFailedJob() {
			continue
		}
		if advice := pl.rerunAdvice(ctx, w); advice != "" {
			pl.out.WarnAll(rollout.FailedJobWarning(w.ID, advice))
			set.reruns[w.Key()] = advice
			continue
		}
		update := w.Change // unlike the manifest, its result has the server's defaults, so a plan shows only real differences
		w.Change = diff.Change{ID: w.ID, Action: diff.Replace, Before: w.live, After: w.object.Body(), Retry: true, Shown: &update,
			Notes: []string{"it has failed, and delivery.recreate is true"}}
		w.needed = true
		w.takeover = managed.Takeover{}
		w.conflict = nil
	}
}

// keepsFailedJob reports whether a valid write would leave a failed Job in place.
func (w *write) keepsFailedJob() bool {
	return rollout.IsFailedJob(w.live) && w.dryRunErr == nil && w.Action != diff.Replace
}

// rerunAdvice says how to run a failed Job again. It returns "" if this release does so.
func (pl *planner) rerunAdvice(ctx context.Context, w *write) string {
	switch {
	case !pl.previewer.mayReplace(ctx, w):
		return "to run it again, rename it, because a protected or shared Job is never recreated"
	case !pl.spec.Delivery.Recreate:
		return "to run it again, set delivery.recreate to true"
	case pl.mode == forVerify, pl.unit.Mode.Preserve, pl.isDeployed(w) && !pl.unit.Mode.Reapply:
		return "to run it again, use " + pl.unit.Remedy(remedy.Reapply).CommandOrForm()
	}
	return ""
}

// isDeployed reports whether the last successful run had these manifests and this live object. After a failed rollback, only the
// manifests are the same.
func (pl *planner) isDeployed(w *write) bool {
	return pl.history.hasDelivered(w.live) && pl.history.digest == pl.spec.Materialization.Digest
}
