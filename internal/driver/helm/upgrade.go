package helm

import (
	"context"

	"helm.sh/helm/v4/pkg/action"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/kube"
	releaser "helm.sh/helm/v4/pkg/release"
)

// upgrade deploys another chart or other values. It also takes over an existing release, and follows a failed revision.
func (d *deployer) upgrade(ctx context.Context, c *helmchart.Chart) (releaser.Releaser, error) {
	a := newUpgrade(d.helm.config, d.spec, d.self)
	a.Description, a.ForceConflicts, a.WaitOptions = d.description(), d.forcesConflicts(), []kube.WaitOption{kube.WithWaitContext(ctx)}
	a.TakeOwnership = a.TakeOwnership || d.adopts()
	return a.Run(d.spec.ReleaseName, c, d.in.values.copy())
}

// newUpgrade returns the action with the settings that its dry run shares.
func newUpgrade(config *action.Configuration, s spec, self owner) *action.Upgrade {
	a := action.NewUpgrade(config)
	a.Namespace, a.MaxHistory = s.Namespace, maxHistory
	a.Timeout, a.WaitStrategy, a.WaitForJobs = s.timeout(), s.waitStrategy(), s.WaitForJobs
	a.Labels, a.TakeOwnership = self.labels(), s.TakeOwnership
	a.ResetValues = true // otherwise removing the last value would keep all the old ones
	a.DisableOpenAPIValidation = true
	return a
}
