package delivery

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// skips reports whether a direct delivery leaves an object out, because Argo CD would create it only at a deletion, after a failure or
// never. An object that the Unit has delivered before is not skipped.
func (d *Delivery) skips(o manifest.Object) bool {
	return !d.spec.External() && o.OutsideSync(d.spec.Helm()) && !d.hasDelivered(o.ID)
}

// hasDelivered reports whether the Unit's last successful run applied an object. Without a cluster, it ignores the namespace.
func (d *Delivery) hasDelivered(id manifest.ID) bool {
	if d.history != nil {
		return d.history.owned[id.Key()].delivered
	}
	inventory := d.peers.ownership.Inventory
	return inventory != nil && slices.ContainsFunc(inventory.Entries, func(entry driver.InventoryEntry) bool {
		delivered, err := manifest.DecodeID(entry.ID)
		return err == nil && delivered.Kind == id.Kind && delivered.Name == id.Name
	})
}

// warnAboutArgoHooks names the objects that are skipped, and those that would be if they had not been delivered before.
func (d *Delivery) warnAboutArgoHooks(objects manifest.Objects) {
	for _, o := range objects {
		switch {
		case d.skips(o):
			d.out.warn("%s is skipped, because %s; to deploy it, remove the annotation", o.ID, o.OutsideSyncReason())
		case !d.spec.External() && o.OutsideSync(d.spec.Helm()):
			d.out.warn("%s", o.IgnoredHookWarning(d.spec.Helm()))
		}
	}
}
