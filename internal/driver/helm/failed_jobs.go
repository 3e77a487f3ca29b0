package helm

import (
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// warnAboutFailedJobs names the failed Jobs among the release's objects. Helm starts none of them again, and its next wait fails for them.
func (o *operation) warnAboutFailedJobs(in *intent) {
	for _, live := range in.running {
		if !rollout.IsFailedJob(live) {
			continue
		}
		advice := "to run it again, delete it and use " + o.unit.Remedy(remedy.Reapply).CommandOrForm()
		if o.spec.Wait {
			advice = "until it is gone, it fails every upgrade; " + advice
		}
		o.out.WarnAll(rollout.FailedJobWarning(manifest.IDOf(live), advice))
	}
}
