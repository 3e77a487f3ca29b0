package helm

import (
	"context"
	"errors"
	"fmt"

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
	switch o.spec.DeletionPolicy.Or(o.driver.options.DeleteObjects) {
	case resource.DeleteManually:
		return nil, driver.ErrUnsupported
	case resource.OrphanResources:
		o.out.log("HELM    %s stays installed", o.spec)
		return details(false), nil
	case resource.DeleteResources:
	}
	if err := o.connect(ctx, o.driver.clusters, o.unit); err != nil {
		return nil, err
	}
	in, err := o.previewTeardown(ctx)
	if err != nil || in == nil {
		return details(false), err
	}
	if err := o.checkUnfinished(ctx, o.unit); err != nil {
		return nil, err
	}
	if err := o.execute(ctx, in, in.changes(o.site, o.out.secrets)); err != nil {
		return nil, err
	}
	return details(true), nil
}

// previewTeardown returns the uninstallation, or nil if the release is gone or has to stay.
func (o *operation) previewTeardown(ctx context.Context) (*intent, error) {
	switch current := o.history.owner(); {
	case len(o.history) == 0 && o.inOtherCluster(o.unit):
		return nil, &driver.Error{Op: "uninstall " + o.spec.String(), Pointer: clusterPointer,
			Detail: o.spec.Cluster.Name() + " is not the cluster in which it was deployed",
			Fix:    "use the kubeconfig of that cluster or, if it is gone, finish with gitopsctr delete unit --torn-down-by-hand"}
	case len(o.history) == 0:
		return nil, nil
	case current == owner{}:
		o.out.warn("%s stays installed, because this Unit never deployed it", o.spec)
		return nil, nil
	case current != o.self:
		o.out.warn("%s stays installed, because it belongs to %s", o.spec, current)
		return nil, nil
	}
	namesakes, err := o.owners.namesakes(ctx)
	if err != nil {
		return nil, err
	}
	for _, peer := range namesakes {
		theirs := decodeSpec(peer.Spec)
		switch {
		case o.owners.sameCluster(peer):
			o.out.warn("%s stays installed, because Unit %s continues it", o.spec, peer.Name)
			return nil, nil
		case theirs.Cluster.Name() == "" || theirs.Namespace == "": // they are still references
			return nil, fmt.Errorf("%w: Unit %s may continue %s, and waits for its cluster or namespace", driver.ErrPostponed, peer.Name, o.spec)
		}
	}
	o.redactStoredValues(values{})
	last, err := o.parser.read(o.history.last())
	if err != nil {
		return nil, err
	}
	in := &intent{step: uninstall, rendering: &rendering{hooks: last.hooks}}
	return in, o.compare(ctx, in)
}

// planTeardown previews teardown.
func (o *operation) planTeardown(ctx context.Context) (driver.Plan, error) {
	switch o.spec.DeletionPolicy.Or(o.driver.options.DeleteObjects) {
	case resource.DeleteManually:
		return driver.Plan{}, driver.ErrUnsupported
	case resource.OrphanResources:
		return o.out.plan([]diff.Change{{ID: o.spec.releaseID(), Action: diff.Forget, Notes: []string{"deletionPolicy: orphan"}}}), nil
	case resource.DeleteResources:
	}
	in := &intent{step: uninstall}
	if err := o.connect(ctx, o.driver.clusters, o.unit); err != nil {
		o.out.warn("the cluster was not asked, so the objects of the release are not listed: %v", err)
	} else if in, err = o.previewTeardown(ctx); errors.Is(err, driver.ErrPostponed) {
		o.out.warn("%v", err)
		in = &intent{step: uninstall}
	} else if err != nil || in == nil {
		return o.out.plan(nil), err
	}
	changes := in.changes(o.site, o.out.secrets)
	return o.out.plan(changes), in.review(ctx, o.site, o.unit.Reviewer, changes)
}
