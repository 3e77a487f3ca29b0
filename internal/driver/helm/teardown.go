package helm

import (
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// teardown follows the Unit's deletion policy. For the policy delete, it uninstalls the release if that still belongs to the Unit.
func (o *operation) teardown(ctx context.Context) (*document.Node, error) {
	switch o.spec.DeletionPolicy.Or(o.driver.options.DeleteObjects) {
	case resource.DeleteManually:
		return nil, driver.ErrUnsupported
	case resource.OrphanResources:
		o.out.Log("HELM    %s stays installed", o.spec)
		return teardownDetails(false), nil
	case resource.DeleteResources: // continues below
	}
	if err := o.connect(ctx, o.driver.clusters, o.unit); err != nil {
		return nil, err
	}
	uninstallation, err := o.previewTeardown(ctx)
	if err != nil || uninstallation == nil {
		return teardownDetails(false), err
	}
	if err := o.checkUnfinished(ctx, o.unit); err != nil {
		return nil, err
	}
	changes := uninstallation.changes(o.liveRelease, o.secrets)
	if err := o.execute(ctx, uninstallation, changes); err != nil {
		return nil, err
	}
	return teardownDetails(true), nil
}

// teardownDetails returns the result that Destroy reports.
func teardownDetails(uninstalled bool) *document.Node {
	return document.NewMap(document.NewField("uninstalled", document.NewBool(uninstalled)))
}

// previewTeardown returns the uninstall step with its effects. It returns nil if the release is already gone, belongs to someone
// else, or is continued by another Unit.
func (o *operation) previewTeardown(ctx context.Context) (*intent, error) {
	if len(o.history) == 0 {
		return nil, o.checkReleaseIsGone()
	}
	current := o.history.owner()
	if current == (owner{}) {
		o.out.Warn("%s stays installed, because this Unit never deployed it", o.spec)
		return nil, nil
	}
	if current != o.self {
		o.out.Warn("%s stays installed, because it belongs to %s", o.spec, current)
		return nil, nil
	}
	successor, err := o.findSuccessor(ctx)
	if err != nil {
		return nil, err
	}
	if successor != nil {
		o.out.Warn("%s stays installed, because Unit %s continues it", o.spec, successor.Name)
		return nil, nil
	}

	o.redactStoredValues(values{})
	last, err := o.parser.read(o.history.last())
	if err != nil {
		return nil, err
	}
	// The rendering has hooks but no objects, so the comparison finds that all objects are removed.
	uninstallation := &intent{step: uninstall, rendering: &rendering{hooks: last.hooks}}
	return uninstallation, o.compare(ctx, uninstallation)
}

// checkReleaseIsGone is called when the cluster has no revision of the release. It returns an error if the Unit was deployed to
// another cluster, where the release may still exist.
func (o *operation) checkReleaseIsGone() error {
	if !o.inOtherCluster(o.unit) {
		return nil
	}
	return &driver.Error{Op: "uninstall " + o.spec.String(), Pointer: clusterPointer,
		Detail:   o.spec.Cluster.Name() + " is not the cluster in which it was deployed",
		Remedies: remedy.ForUnit(remedy.ConfirmTeardown),
		Fix:      "use the kubeconfig of that cluster, unless it is gone"}
}

// findSuccessor returns another Unit that declares the same release in the same cluster, as after a rename, or nil. It returns
// driver.ErrPostponed if that cannot be decided yet.
func (o *operation) findSuccessor(ctx context.Context) (*driver.Peer, error) {
	peers, err := o.owners.unitsWithSameRelease(ctx)
	if err != nil {
		return nil, err
	}
	for _, peer := range peers {
		if o.owners.sameCluster(peer) {
			return &peer, nil
		}
		theirs := decodeSpec(peer.Spec)
		hasUnresolvedReferences := theirs.Cluster.Name() == "" || theirs.Namespace == ""
		if hasUnresolvedReferences {
			return nil, fmt.Errorf("%w: Unit %s may continue %s, and waits for its cluster or namespace", driver.ErrPostponed, peer.Name, o.spec)
		}
	}
	return nil, nil
}

// planTeardown previews teardown.
func (o *operation) planTeardown(ctx context.Context) (driver.Plan, error) {
	switch o.spec.DeletionPolicy.Or(o.driver.options.DeleteObjects) {
	case resource.DeleteManually:
		return driver.Plan{}, driver.ErrUnsupported
	case resource.OrphanResources:
		return o.out.Plan([]diff.Change{{ID: o.spec.releaseID(), Action: diff.Forget, Notes: []string{"deletionPolicy: orphan"}}}), nil
	case resource.DeleteResources: // continues below
	}
	uninstallation, err := o.previewTeardownForPlan(ctx)
	if err != nil || uninstallation == nil {
		return o.out.Plan(nil), err
	}
	changes := uninstallation.changes(o.liveRelease, o.secrets)
	return o.out.Plan(changes), o.review(ctx, uninstallation, changes)
}

// previewTeardownForPlan connects and calls previewTeardown. If the cluster is inaccessible or the teardown would be postponed, it
// warns and returns an uninstall step without effects, so that the plan lists only the release.
func (o *operation) previewTeardownForPlan(ctx context.Context) (*intent, error) {
	if err := o.connect(ctx, o.driver.clusters, o.unit); err != nil {
		o.out.Warn("the cluster was not asked, so the objects of the release are not listed: %v", err)
		return &intent{step: uninstall}, nil
	}
	uninstallation, err := o.previewTeardown(ctx)
	if errors.Is(err, driver.ErrPostponed) {
		o.out.Warn("%v", err)
		return &intent{step: uninstall}, nil
	}
	return uninstallation, err
}
