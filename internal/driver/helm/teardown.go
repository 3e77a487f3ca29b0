package helm

import (
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// destroyRelease follows the Unit's deletion policy. For the policy delete, it uninstalls the release if that still belongs to the Unit.
func destroyRelease(ctx context.Context, d *Driver, u driver.Unit, out output) (*document.Node, error) {
	switch s := decodeSpec(u.Spec); s.DeletionPolicy.Or(d.options.DeleteObjects) {
	case resource.DeleteManually:
		return nil, driver.ErrUnsupported
	case resource.OrphanResources:
		out.Log("HELM    %s stays installed", s)
		return teardownDetails(false), nil
	case resource.DeleteResources: // continues below
	}
	s, err := d.connect(ctx, u, out.secrets)
	if err != nil {
		return nil, err
	}
	p, err := d.newTeardown(s, u, out).preview(ctx)
	if err != nil || p == nil {
		return teardownDetails(false), err
	}
	if err := s.checkUnfinished(ctx, u); err != nil {
		return nil, err
	}
	changes := p.changes()
	if err := newReviewer(p, u, nil).review(ctx, changes); err != nil {
		return nil, err
	}
	if _, err := execute(ctx, u, out, p, changes); err != nil {
		return nil, err
	}
	return teardownDetails(true), nil
}

// teardownDetails returns the result that Destroy reports.
func teardownDetails(uninstalled bool) *document.Node {
	return document.NewMap(document.NewField("uninstalled", document.NewBool(uninstalled)))
}

// planDestruction previews destroyRelease.
func planDestruction(ctx context.Context, d *Driver, u driver.Unit, out output) (driver.Plan, error) {
	switch s := decodeSpec(u.Spec); s.DeletionPolicy.Or(d.options.DeleteObjects) {
	case resource.DeleteManually:
		return driver.Plan{}, driver.ErrUnsupported
	case resource.OrphanResources:
		return out.Plan([]diff.Change{{ID: s.releaseID(), Action: diff.Forget, Notes: []string{"deletionPolicy: orphan"}}}), nil
	case resource.DeleteResources: // continues below
	}
	p, err := previewDestruction(ctx, d, u, out)
	if err != nil || p == nil {
		return out.Plan(nil), err
	}
	changes := p.changes()
	return out.Plan(changes), newReviewer(p, u, nil).review(ctx, changes)
}

// previewDestruction connects and calls teardown.preview. If the cluster is inaccessible or the teardown would be postponed, it
// warns and returns an uninstall step without effects, so that the plan lists only the release.
func previewDestruction(ctx context.Context, d *Driver, u driver.Unit, out output) (*preview, error) {
	s, err := d.connect(ctx, u, out.secrets)
	if err != nil {
		out.Warn("the cluster was not asked, so the objects of the release are not listed: %v", err)
		return &preview{intent: intent{step: uninstall}, release: newRelease(u, out.secrets)}, nil
	}
	p, err := d.newTeardown(s, u, out).preview(ctx)
	if errors.Is(err, driver.ErrPostponed) {
		out.Warn("%v", err)
		return &preview{intent: intent{step: uninstall}, release: s}, nil
	}
	return p, err
}

// A teardown previews the uninstallation of a release. It reads the stored release, not the chart or the values.
type teardown struct {
	*liveRelease
	unit driver.Unit
	out  *transcript.Transcript
	// mask gets the secret values of the stored revisions.
	mask *driver.Masker
}

func (d *Driver) newTeardown(s *liveRelease, u driver.Unit, out output) teardown {
	return teardown{liveRelease: s, unit: u, out: out.Transcript, mask: d.options.Mask}
}

// preview returns the uninstall step with its effects. It returns nil if the release is already gone, or must stay.
func (t teardown) preview(ctx context.Context) (*preview, error) {
	if len(t.history) == 0 {
		return nil, t.checkReleaseIsGone()
	}
	reason, err := t.reasonToStay(ctx)
	if err != nil {
		return nil, err
	}
	if reason != "" {
		t.out.Warn("%s stays installed, because %s", t.spec, reason)
		return nil, nil
	}
	t.redactStoredValues(t.mask, values{})
	last, err := t.parser.read(t.history.last())
	if err != nil {
		return nil, err
	}
	// The rendering has hooks but no objects, so the comparison finds that all objects are removed.
	comparer := stepComparer{liveRelease: t.liveRelease, unit: t.unit, out: t.out}
	return comparer.compare(ctx, intent{step: uninstall}, &rendering{hooks: last.hooks})
}

// reasonToStay returns why the Unit must not uninstall the release, or "": it is not the Unit's, or another Unit continues it.
func (t teardown) reasonToStay(ctx context.Context) (string, error) {
	switch current := t.history.owner(); {
	case current == owner{}:
		return "this Unit never deployed it", nil
	case current != t.self:
		return "it belongs to " + current.String(), nil
	}
	successor, err := t.findSuccessor(ctx)
	if err != nil || successor == nil {
		return "", err
	}
	return "Unit " + successor.Name + " continues it", nil
}

// checkReleaseIsGone is called when the cluster has no revision of the release. It returns an error if the Unit was deployed to
// another cluster, where the release may still exist.
func (t teardown) checkReleaseIsGone() error {
	if !t.inOtherCluster(t.unit) {
		return nil
	}
	return &driver.Error{Op: "uninstall " + t.spec.String(), Pointer: clusterPointer,
		Detail:   t.spec.Cluster.Name() + " is not the cluster in which it was deployed",
		Remedies: remedy.ForUnit(remedy.ConfirmTeardown),
		Fix:      "use the kubeconfig of that cluster, unless it is gone"}
}

// findSuccessor returns another Unit that declares the same release in the same cluster, as after a rename, or nil. It returns
// driver.ErrPostponed if that cannot be decided yet.
func (t teardown) findSuccessor(ctx context.Context) (*driver.Neighbor, error) {
	guard := &ownerGuard{liveRelease: t.liveRelease, unit: t.unit}
	peers, err := guard.unitsWithSameRelease(ctx)
	if err != nil {
		return nil, err
	}
	for _, peer := range peers {
		if guard.sameCluster(peer) {
			return &peer, nil
		}
		theirs := decodeSpec(peer.Spec)
		hasUnresolvedReferences := theirs.Cluster.Name() == "" || theirs.Namespace == ""
		if hasUnresolvedReferences {
			return nil, fmt.Errorf("%w: Unit %s may continue %s, and waits for its cluster or namespace",
				driver.ErrPostponed, peer.Name, t.spec)
		}
	}
	return nil, nil
}
