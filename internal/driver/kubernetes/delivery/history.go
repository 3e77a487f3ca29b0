package delivery

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/manifest"
)

// history is what earlier runs of the Unit did in this cluster.
type history struct {
	owned map[manifest.Key]record
	// digest is that of the last payload that was delivered here in full, or "".
	digest string
	// elsewhere is set if the last delivery went to another cluster.
	elsewhere bool
	markers   map[marker]bool
}

// A record is an object that the Unit owns or may have created.
type record struct {
	id manifest.ID
	// uid is "" for objects of unsuccessful runs and of releases that stored no inventory file.
	uid string
	// delivered is set if the last successful run declared the object.
	delivered bool
	// deferred is set if an earlier run wanted to delete the object; inherited, if that was another Unit's run.
	deferred, inherited bool
}

// A marker records the progress of an attempt for the run that resumes it.
type marker string

const (
	hooksStarted  marker = "hooks-started"
	installed     marker = "installed"
	preDeleteDone marker = "pre-delete-done"
)

// attemptEntry ties an encoded ID or a marker to this cluster.
func (d *Delivery) attemptEntry(value string) string { return string(d.identity) + " " + value }

// loadHistory merges the last successful run, the attempts since then and the deletions that other Units deferred.
func (d *Delivery) loadHistory(ctx context.Context) error {
	d.history = history{owned: map[manifest.Key]record{}, markers: map[marker]bool{}}
	if err := d.loadLastDelivery(ctx); err != nil {
		return err
	}
	attempted, err := d.unit.AttemptedInventory(ctx)
	if err != nil {
		return err
	}
	for _, entry := range attempted {
		switch location, value, _ := strings.Cut(entry, " "); {
		case !d.identity.Same(cluster.Identity(location)):
		case !strings.Contains(value, "|"):
			d.history.markers[marker(value)] = true
		default:
			id, err := manifest.DecodeID(value)
			if err != nil {
				return err
			}
			d.remember(record{id: id})
		}
	}
	for _, inventory := range d.peers.ownership.Inherited {
		if !d.identity.Same(cluster.Identity(inventory.Location)) {
			continue
		}
		for _, entry := range inventory.Entries {
			id, err := manifest.DecodeID(entry.ID)
			if err != nil {
				return err
			}
			d.remember(record{id: id, uid: entry.UID, deferred: true, inherited: true})
		}
	}
	return nil
}

func (d *Delivery) loadLastDelivery(ctx context.Context) error {
	receipt := d.unit.Previous.Get("applied")
	if receipt.IsNull() {
		return nil
	}
	digest := receipt.Get("manifestDigest").Str()
	inventory := d.peers.ownership.Inventory
	if inventory == nil || inventory.Digest != digest { // an older release wrote the Receipt
		return d.loadReceipt(ctx, receipt)
	}
	if d.history.elsewhere = !d.identity.Same(cluster.Identity(inventory.Location)); d.history.elsewhere {
		return nil
	}
	d.history.digest = digest
	for _, entry := range inventory.Entries {
		id, err := manifest.DecodeID(entry.ID)
		if err != nil {
			return err
		}
		d.remember(record{id: id, uid: entry.UID, delivered: !entry.Deferred, deferred: entry.Deferred})
	}
	return nil
}

// loadReceipt uses the inventory of a Receipt, which names neither the cluster nor the default namespace.
func (d *Delivery) loadReceipt(ctx context.Context, receipt *document.Node) error {
	previous := d.previousSettings(ctx)
	at := d.peers.locateContext(ctx, cmp.Or(previous.context, d.settings.context))
	if d.history.elsewhere = !at.here || at.namespace == ""; d.history.elsewhere {
		return nil
	}
	d.history.digest = receipt.Get("manifestDigest").Str()
	ids, err := manifest.ReadInventory(receipt.Get("inventory"))
	for _, id := range ids {
		id.Namespace = cmp.Or(id.Namespace, previous.namespace, at.namespace)
		d.remember(record{id: id, delivered: true})
	}
	return err
}

// previousSettings returns the settings of the last successful run. They are empty if that document is not available.
func (d *Delivery) previousSettings(ctx context.Context) settings {
	if d.unit.PreviousSpec == nil {
		return settings{}
	}
	return parseSettings(d.unit.PreviousSpec(ctx))
}

// remember adds a record. An earlier record of the same object wins, but gains a missing UID.
func (d *Delivery) remember(r record) {
	r.id = d.cluster.Place(r.id, "")
	if first, known := d.history.owned[r.id.Key()]; known {
		first.uid = cmp.Or(first.uid, r.uid)
		r = first
	}
	d.history.owned[r.id.Key()] = r
}

// tracked returns the declared objects that the Unit may delete later.
func (d *Delivery) tracked() manifest.Objects {
	return slices.DeleteFunc(slices.Concat(d.objects, d.hooks), d.outlivesRelease)
}

// outlivesRelease reports whether an object holds data that helm uninstall leaves in place.
func (d *Delivery) outlivesRelease(o manifest.Object) bool {
	return d.settings.helm && (o.FromCRDDirectory() ||
		(o.IsVolume() || o.Cascades()) && o.IsHook())
}

// inventory returns the record of a successful release.
func (d *Delivery) inventory(set *changeSet) *driver.Inventory {
	inventory := &driver.Inventory{Location: string(d.identity), Digest: d.settings.digest}
	for _, o := range d.tracked() {
		entry := driver.InventoryEntry{ID: o.Encode()}
		if live := d.applied[o.Key()]; live != nil {
			entry.UID = string(live.GetUID())
		}
		inventory.Entries = append(inventory.Entries, entry)
	}
	for _, r := range set.removals {
		if r.verdict.deferred {
			inventory.Entries = append(inventory.Entries,
				driver.InventoryEntry{ID: r.Encode(), UID: string(r.Before.GetUID()), Deferred: true, Heirs: r.verdict.heirs})
		}
	}
	slices.SortFunc(inventory.Entries, func(a, b driver.InventoryEntry) int { return strings.Compare(a.ID, b.ID) })
	return inventory
}
