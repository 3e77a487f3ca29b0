package helm

import (
	"context"
	"errors"
	"fmt"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/kube"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// teardown uninstalls the release if it is still this Unit's.
func (o *operation) teardown(ctx context.Context) (*document.Node, error) {
	details := func(uninstalled bool) *document.Node {
		return document.NewMap(document.NewField("uninstalled", document.NewBool(uninstalled)))
	}
	switch o.spec.DeletionPolicy.Or(o.options.DeleteObjects) {
	case resource.DeleteManually:
		return nil, driver.ErrUnsupported
	case resource.OrphanResources:
		o.log("HELM    %s stays installed", o.spec)
		return details(false), nil
	case resource.DeleteResources:
	}
	if err := o.connect(ctx); err != nil {
		return nil, err
	}
	in, err := o.previewTeardown(ctx)
	if err != nil || in == nil {
		return details(false), err
	}
	if err := o.checkUnfinished(ctx); err != nil {
		return nil, err
	}
	changes := o.changes(in)
	if err := o.review(ctx, in, changes); err != nil {
		return nil, err
	}
	const op = "helm uninstall"
	err = o.unit.BeginChange(ctx, driver.Change{Step: op, Planned: diff.Count(changes), Inventory: []string{o.attemptEntry(o.history.last().Version)}})
	if err != nil {
		return nil, err
	}
	o.log("HELM    uninstall %s", o.spec)
	a := action.NewUninstall(o.helm.config)
	a.Timeout, a.WaitStrategy, a.WaitOptions = o.spec.timeout(), o.waitStrategy(), []kube.WaitOption{kube.WithWaitContext(ctx)}
	a.DeletionPropagation = "background"
	if _, err := a.Run(o.spec.ReleaseName); err != nil {
		return nil, o.failure(ctx, op, err)
	}
	if err := o.deleteLeftovers(ctx, in); err != nil {
		return nil, err
	}
	return details(true), nil
}

// previewTeardown returns the uninstallation, or nil if the release is gone or has to stay.
func (o *operation) previewTeardown(ctx context.Context) (*intent, error) {
	switch current := o.history.owner(); {
	case len(o.history) == 0 && o.inOtherCluster():
		return nil, &driver.Error{Op: "uninstall " + o.spec.String(), Pointer: clusterPointer,
			Detail: o.spec.Cluster.Name() + " is not the cluster in which it was deployed",
			Fix:    "use the kubeconfig of that cluster or, if it is gone, finish with gitopsctr delete unit --torn-down-by-hand"}
	case len(o.history) == 0:
		return nil, nil
	case current == owner{}:
		o.warn("%s stays installed, because this Unit never deployed it", o.spec)
		return nil, nil
	case current != o.self():
		o.warn("%s stays installed, because it belongs to %s", o.spec, current)
		return nil, nil
	}
	namesakes, err := o.namesakes(ctx)
	if err != nil {
		return nil, err
	}
	for _, peer := range namesakes {
		theirs := decodeSpec(peer.Spec)
		switch {
		case o.sameCluster(peer):
			o.warn("%s stays installed, because Unit %s continues it", o.spec, peer.Name)
			return nil, nil
		case theirs.Cluster.Name() == "" || theirs.Namespace == "": // they are still references
			return nil, fmt.Errorf("%w: Unit %s may continue %s, and waits for its cluster or namespace", driver.ErrPostponed, peer.Name, o.spec)
		}
	}
	o.maskStoredValues(nil)
	last, err := o.read(o.history.last())
	if err != nil {
		return nil, err
	}
	in := &intent{step: uninstall, rendering: &rendering{hooks: last.hooks}}
	in.effects, err = o.effectsOf(ctx, in)
	return in, err
}

// planTeardown previews teardown.
func (o *operation) planTeardown(ctx context.Context) (driver.Plan, error) {
	switch o.spec.DeletionPolicy.Or(o.options.DeleteObjects) {
	case resource.DeleteManually:
		return driver.Plan{}, driver.ErrUnsupported
	case resource.OrphanResources:
		return o.report([]diff.Change{{ID: o.releaseID(), Action: diff.Forget, Notes: []string{"deletionPolicy: orphan"}}}), nil
	case resource.DeleteResources:
	}
	in := &intent{step: uninstall}
	if err := o.connect(ctx); err != nil {
		o.warn("the cluster was not asked, so the objects of the release are not listed: %v", err)
	} else if in, err = o.previewTeardown(ctx); errors.Is(err, driver.ErrPostponed) {
		o.warn("%v", err)
		in = &intent{step: uninstall}
	} else if err != nil || in == nil {
		return o.report(nil), err
	}
	changes := o.changes(in)
	return o.report(changes), o.review(ctx, in, changes)
}
