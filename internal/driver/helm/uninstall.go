package helm

import (
	"context"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/kube"
)

// uninstall deletes the release's objects and its history.
func (d *deployer) uninstall(ctx context.Context) error {
	d.out.Log("HELM    uninstall %s", d.spec)
	a := action.NewUninstall(d.helm.config)
	a.Timeout = d.spec.timeout()
	a.WaitStrategy = d.spec.waitStrategy()
	a.WaitOptions = []kube.WaitOption{kube.WithWaitContext(ctx)}
	a.DeletionPropagation = "background"
	_, err := a.Run(d.spec.ReleaseName)
	return err
}
