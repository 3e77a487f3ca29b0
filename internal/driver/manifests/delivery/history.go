package delivery

import (
	"cmp"
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// A history is what Git records about the Unit's earlier runs in one cluster. Its main part is owned: the objects that the Unit may
// delete once it no longer declares them. They come from the inventory of the last successful run, from the journal of the attempts
// that have failed since, and from other Units that have passed a deletion on to this one.
type history struct {
	cluster  *cluster.Cluster
	identity cluster.Identity
	owned    map[manifest.Key]record
	// digest identifies the last payload that was delivered to this cluster in full. It is "" if there is none.
	digest string
	// elsewhere is set if the last delivery went to another cluster.
	elsewhere bool
	markers   map[marker]bool
}

// A record is an object that the Unit owns or may have created.
type record struct {
	id manifest.ID
	// uid is "" if the object comes from an unsuccessful run, or from a gitopsctr release that stored no inventory file.
	uid string
	// delivered is set if the last successful run declared the object.
	delivered bool
	// excluded is set if that run created the object at most, and did not update it.
	excluded bool
	// deferred is set if an earlier run wanted to delete the object but had to keep it.
	deferred bool
	// inUse is set if that run kept it for something in the cluster, such as a Job, and so named no heirs.
	inUse bool
	// inherited is set if another Unit deferred the deletion, and named this Unit as an heir that may complete it.
	inherited bool
}

// A marker records the progress of an attempt for the run that resumes it.
type marker string

const (
	// hooksStarted means that the attempt may have run install, upgrade or rollback hooks, so the next run must run hooks too.
	hooksStarted marker = "hooks-started"
	// installed means that the attempt found the release installed, so the next run must not run the install hooks.
	installed marker = "installed"
	// preDeleteDone means that a teardown has completed its pre-delete hooks.
	preDeleteDone marker = "pre-delete-done"
)

// hasDelivered reports whether a live object is the one that the last successful run has applied, and not a later one of that name.
func (h *history) hasDelivered(live *unstructured.Unstructured) bool {
	r := h.owned[manifest.IDOf(live).Key()]
	return r.delivered && (r.uid == "" || r.uid == string(live.GetUID()))
}

// attemptEntry returns the journal entry for an encoded object ID or a marker: "CLUSTER VALUE", where CLUSTER is the identity.
func (h *history) attemptEntry(value string) string { return string(h.identity) + " " + value }

// load merges the last successful run, the attempts since then and the deletions that other Units deferred.
func (h *history) load(ctx context.Context, u driver.Unit, others *peers) error {
	if err := h.loadLastDelivery(ctx, u, others); err != nil {
		return err
	}
	attempted, err := u.AttemptedInventory(ctx)
	for _, entry := range attempted {
		switch location, value, _ := strings.Cut(entry, " "); {
		case !h.identity.Same(cluster.Identity(location)): // an attempt in another cluster
		case !strings.Contains(value, "|"): // only encoded IDs have this separator
			h.markers[marker(value)] = true
		default:
			err = cmp.Or(err, h.rememberStored(value, record{}))
		}
	}
	for _, inventory := range others.ownership.Inherited {
		for _, entry := range inventory.Entries {
			if h.identity.Same(cluster.Identity(inventory.Location)) {
				err = cmp.Or(err, h.rememberStored(entry.ID, record{uid: entry.UID, deferred: true, inherited: true}))
			}
		}
	}
	return err
}

// loadLastDelivery records the objects of the last successful run, unless that run went to another cluster.
func (h *history) loadLastDelivery(ctx context.Context, u driver.Unit, others *peers) (err error) {
	receipt := document.As[unitspec.Result](u.Previous.Result).Applied
	inventory := others.ownership.Inventory
	if receipt == nil {
		return nil
	}
	if inventory == nil || inventory.Digest != receipt.ManifestDigest { // an older gitopsctr wrote the Receipt, without an inventory
		return h.loadReceipt(ctx, receipt, previousDelivery(ctx, u), others)
	}
	h.elsewhere = !h.identity.Same(cluster.Identity(inventory.Location))
	if h.elsewhere {
		return nil
	}
	h.digest = receipt.ManifestDigest
	for _, entry := range inventory.Entries {
		err = cmp.Or(err, h.rememberStored(entry.ID, record{uid: entry.UID, delivered: !entry.Deferred, excluded: entry.Excluded,
			deferred: entry.Deferred, inUse: entry.Deferred && len(entry.Heirs) == 0}))
	}
	return err
}

// loadReceipt records the objects that a Receipt lists, for a run that stored no inventory. A Receipt names neither the cluster nor
// the default namespace, so both are derived from previous, the delivery settings of that run.
func (h *history) loadReceipt(ctx context.Context, receipt *unitspec.Applied, previous unitspec.Delivery, others *peers) error {
	at := others.locateContext(ctx, cmp.Or(previous.KubeContext, others.spec.Delivery.KubeContext))
	h.elsewhere = !at.here || at.namespace == ""
	if h.elsewhere {
		return nil
	}
	h.digest = receipt.ManifestDigest
	for _, id := range receipt.Inventory {
		id.Namespace = cmp.Or(id.Namespace, previous.Namespace, at.namespace)
		h.remember(record{id: id, delivered: true})
	}
	return manifest.CheckInventory(receipt.Inventory)
}

// previousDelivery returns the settings of the last successful run. They are empty if that document is not available.
func previousDelivery(ctx context.Context, u driver.Unit) unitspec.Delivery {
	return unitspec.Decode(u.History.DeployedSpec(ctx)).Delivery
}

// rememberStored is remember for a record whose ID is still encoded.
func (h *history) rememberStored(encodedID string, r record) error {
	id, err := manifest.DecodeID(encodedID)
	if err != nil {
		return err
	}
	r.id = id
	h.remember(r)
	return nil
}

// remember adds a record. An earlier record of the same object wins, but gains a missing UID.
func (h *history) remember(r record) {
	r.id = h.cluster.WithNamespace(r.id, "")
	if first, known := h.owned[r.id.Key()]; known {
		first.uid = cmp.Or(first.uid, r.uid)
		r = first
	}
	h.owned[r.id.Key()] = r
}
