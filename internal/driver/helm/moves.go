package helm

import (
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// checkOwner decides whether the step adopts, leaves or refuses an object of its manifests that belongs to someone else.
func (c *comparer) checkOwner(e *effect) error {
	e.foreign = e.stored == nil && !c.spec.owns(e.live)
	if e.shared {
		return nil
	}
	owner := c.spec.newOwner(e.live)
	hadIt := e.stored != nil || c.rolledBack
	if owner == "" || !hadIt {
		if e.foreign && !c.spec.TakeOwnership {
			return &driver.Error{Op: "deploy " + e.String(), Detail: "it exists and does not belong to " + c.spec.String(),
				Fix: "remove it from its current owner, or set takeOwnership to true to adopt it"}
		}
		return nil
	}
	left, err := c.staysWithNewOwner(e)
	if left {
		e.left = true
		c.out.warn("%s stays as it is, since %s has taken it over; remove it from one of them", e, owner)
	}
	return err
}

// staysWithNewOwner reports whether the step leaves an object that the release had, and that its manifests still have. The object
// returns once the other release has given it up. The cluster has no such record of a KubernetesManifests Unit.
func (c *comparer) staysWithNewOwner(e *effect) (bool, error) {
	if other, found := c.spec.otherRelease(e.live); found {
		return c.neighbors.stillHas(other, e.ID)
	}
	return c.rolledBack || !c.spec.TakeOwnership, nil
}

// compareRemoval follows Helm: an upgrade reads the resource policy from the live object, and an uninstallation from the manifest.
// Unlike Helm, every step leaves an object that has moved to another release or Unit.
func (c *comparer) compareRemoval(e *effect) error {
	if e.live == nil {
		return nil
	}
	if owner := c.spec.newOwner(e.live); owner != "" {
		e.leave(owner + " has taken it over")
		return nil
	}
	switch {
	case !c.spec.owns(e.live) && (c.in.step == uninstall || e.stored == nil):
		return nil
	case c.in.step == uninstall:
		e.remove(e.Before)
	default:
		e.remove(e.live)
	}
	if e.Action != diff.Destroy {
		return nil
	}
	heir, err := c.neighbors.heir(e.ID, c.rolledBack && c.in.step != uninstall)
	if heir != nil {
		e.leave("it is also part of " + heir.String())
	}
	return err
}

// leave passes an object that the manifests no longer have to its other owner.
func (e *effect) leave(reason string) {
	e.left, e.Action, e.Notes = true, diff.Move, []string{"it stays, since " + reason}
}
