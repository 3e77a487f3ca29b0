package helm

import (
	"context"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/kube"
)

// rollBack deploys the manifests of a stored revision again: an earlier one for a rollback, or the deployed one to repair drift.
func (d *deployer) rollBack(ctx context.Context) error {
	a := action.NewRollback(d.helm.config)
	a.Version = d.intent.target.Version
	a.DisableHooks = d.intent.step == restore
	a.MaxHistory = maxHistory
	a.Timeout = d.spec.timeout()
	a.WaitStrategy = d.spec.waitStrategy()
	a.WaitForJobs = d.spec.WaitForJobs
	a.Description = d.description()
	a.ForceConflicts = d.forcesConflicts()
	a.WaitOptions = []kube.WaitOption{kube.WithWaitContext(ctx)}
	if err := a.Run(d.spec.ReleaseName); err != nil {
		return err
	}
	// The new revision has the owner labels of the target, which may name another Unit or none.
	if d.history.owner() == d.self && (history{d.intent.target}).owner() == d.self {
		return nil
	}
	return d.claim()
}
