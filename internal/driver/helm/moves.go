package helm

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// This file handles objects that move between deployers, for example a ConfigMap that one commit removes from this chart and adds
// to another release. The two Units may run in either order, and this release must neither delete nor overwrite the object once the
// other has it.

// checkOwner decides what happens to an existing object that the step would apply, if the release does not own it. It sets
// e.foreign and e.left.
//
// If the release had the object and another release or Unit has taken it over, staysWithNewOwner decides. If the object is new to
// the release, it is adopted if takeOwnership is set, and is an error otherwise.
func (c *comparer) checkOwner(ctx context.Context, e *effect) error {
	e.foreign = e.stored == nil && !c.spec.owns(e.live)
	if e.shared {
		return nil
	}
	owner := c.spec.newOwner(e.live)
	hadIt := e.stored != nil || c.rolledBack
	if owner == "" || !hadIt {
		return c.checkForeign(e)
	}
	left, err := c.staysWithNewOwner(ctx, e, owner)
	if left {
		e.left = true
		c.out.Warn("%s stays as it is, since %s has taken it over; remove it from one of them", e, owner)
	}
	return err
}

// checkForeign refuses an object that is new to the release and belongs to something else, unless takeOwnership is set.
func (c *comparer) checkForeign(e *effect) (err error) {
	if !e.foreign {
		return nil
	}
	if e.wasHook = c.wasOwnHook(e); e.wasHook {
		return nil
	}
	if _, found := c.spec.otherRelease(e.live); found {
		if e.formerOwner, err = c.deployers.OwnerOf(e.live); err != nil {
			return err
		}
	}
	if !c.spec.TakeOwnership && !c.deployers.LeftByPredecessor(e.live) {
		return c.foreignError(e, e.formerOwner)
	}
	return nil
}

// staysWithNewOwner reports whether an object that was taken over stays with its new owner, although the step's manifests still
// have it.
//
// The object returns if the owner's Unit no longer declares it, whichever of the two Units runs first. Otherwise another release keeps
// it for as long as its own revisions have it. A KubernetesManifests Unit, whose field manager is owner, keeps it unless this Unit sets
// takeOwnership and is not deploying a rollback.
func (c *comparer) staysWithNewOwner(ctx context.Context, e *effect, owner string) (bool, error) {
	if other, found := c.spec.otherRelease(e.live); found {
		has, err := c.neighbors.stillHas(other, e.ID)
		return has && !c.deployers.ReleaseGivesUp(ctx, other, e.ID), err
	}
	takesBack := c.spec.TakeOwnership && !c.rolledBack
	return !takesBack && !c.deployers.ManagerGivesUp(ctx, owner, e.ID), nil
}

// compareRemoval sets the action for an object that the step's manifests no longer have. As in Helm, an upgrade reads the resource
// policy from the live object, and an uninstallation reads it from the manifest. Unlike Helm, no step deletes an object that has
// moved to another release or Unit, or that another Unit declares.
func (c *comparer) compareRemoval(ctx context.Context, e *effect) error {
	if e.live == nil {
		return nil
	}
	if owner := c.spec.newOwner(e.live); owner != "" {
		e.leave(owner + " has taken it over")
		return nil
	}
	switch {
	case !c.spec.owns(e.live) && (c.intent.step == uninstall || e.stored == nil):
		return nil // the live object is not marked as the release's, so it stays
	case c.intent.step == uninstall:
		e.remove(e.Before, uninstall)
	default:
		e.remove(e.live, c.intent.step)
	}
	if e.Action != diff.Destroy {
		return nil
	}
	reason, err := c.reasonToKeep(ctx, e)
	if err != nil {
		return err
	}
	if reason != "" {
		e.leave(reason)
		c.out.WarnAll(c.deployers.IdleHeirWarnings(ctx, e.live)...)
	}
	return nil
}

// reasonToKeep returns why an object of the release must stay for another release or Unit, or "".
func (c *comparer) reasonToKeep(ctx context.Context, e *effect) (string, error) {
	heir, err := c.neighbors.heir(e.ID, c.rolledBack && c.intent.step != uninstall)
	if err != nil {
		return "", err
	}
	if heir != nil {
		return "it is also part of " + heir.String(), nil
	}
	reason, warnings, err := c.deployers.ReasonToKeep(ctx, e.live, c.deployers.Neighbors())
	c.out.WarnEach(warnings...)
	return reason, err
}

// leave records that the object stays in the cluster and passes to another owner.
func (e *effect) leave(reason string) {
	e.left = true
	e.Action = diff.Move
	e.Notes = []string{"it stays, since " + reason}
}

// MayDeclare implements driver.Adopter. Only the rendered chart shows the objects of a release.
func (*Driver) MayDeclare(*document.Node, string) bool { return true }

// Declares implements driver.Adopter.
func (d *Driver) Declares(ctx context.Context, u driver.Unit) (driver.Inventory, error) {
	return run(ctx, d, u, (*operation).declares)
}

func (o *operation) declares(ctx context.Context) (driver.Inventory, error) {
	if o.loader.chartUnknown() {
		return driver.Inventory{}, errors.New("its chart is known only after an apply")
	}
	o.renderer.unattended = true
	if err := o.connect(ctx, o.driver.clusters, o.unit); err != nil {
		return driver.Inventory{}, err
	}
	in, err := o.decide(ctx)
	if err != nil {
		return driver.Inventory{}, renderingError(err, !anyBelow(o.unit.Guessed, "/chart"))
	}
	if err := o.findObjects(ctx, in); err != nil {
		readsCluster := in.chart != nil && in.readsCluster()
		return driver.Inventory{}, renderingError(err, chart.Failure(err.Error()).IsCertain(o.unit.Spec, "/values", o.unit.Guessed, readsCluster))
	}
	inventory := driver.Inventory{Location: string(o.identity)}
	for _, obj := range in.rendering.objects {
		inventory.Entries = append(inventory.Entries, driver.InventoryEntry{ID: obj.Encode()})
	}
	if o.spec.CRDs == upgradeCRDs {
		for _, crd := range in.rendering.crds {
			inventory.Shared = append(inventory.Shared, crd.Encode())
		}
	}
	return inventory, nil
}

// renderingError marks an error as a driver.RenderingError if it is certain to recur.
func renderingError(err error, isCertain bool) error {
	if isCertain {
		return &driver.RenderingError{Err: err}
	}
	return err
}
