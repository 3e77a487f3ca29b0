package helm

import (
	"context"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/kube"
)

// rollBack deploys the manifests of a stored revision again: an earlier one for a rollback, or the deployed one to repair drift.
func (d *deployer) rollBack(ctx context.Context) error {
	a := action.NewRollback(d.helm.config)
	a.Version, a.DisableHooks, a.MaxHistory = d.in.target.Version, d.in.step == restore, maxHistory
	a.Timeout, a.WaitStrategy, a.WaitForJobs = d.spec.timeout(), d.spec.waitStrategy(), d.spec.WaitForJobs
	a.Description, a.ForceConflicts, a.WaitOptions = d.description(), d.forcesConflicts(), []kube.WaitOption{kube.WithWaitContext(ctx)}
	if err := a.Run(d.spec.ReleaseName); err != nil {
		return err
	}
	if d.history.owner() == d.self && (history{d.in.target}).owner() == d.self {
		return nil
	}
	return d.claim()
}
