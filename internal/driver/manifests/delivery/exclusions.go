package delivery

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file follows the markers by which Argo CD and Flux never apply an object, or create it only once. Earlier versions of
// gitopsctr applied such objects, and an upgrade must not stop that. So an object that was delivered with its marker stays an ordinary
// one. The inventory tells it from an object that was created once.

// exclusionOf returns the marker that the delivery follows for an object. current is its live state or its published manifest, or nil.
func (d *destination) exclusionOf(o manifest.Object, current *unstructured.Unstructured) manifest.Exclusion {
	excluded := o.Exclusion(d.spec.Helm())
	switch {
	case d.spec.External(), excluded.Hook && d.payload.isAwaitedTest(o):
		return manifest.Exclusion{}
	case d.updates(o.ID):
		isNew := current != nil && !excluded.Hook && !manifest.Object{Content: current}.Exclusion(false).Excludes()
		if !isNew {
			return manifest.Exclusion{}
		}
	case !excluded.Excludes() && current != nil:
		return manifest.LiveExclusion(current)
	}
	return excluded
}

// updates reports whether the Unit's last successful run delivered an object as an ordinary one. Without a cluster, it ignores the
// namespace.
func (d *destination) updates(id manifest.ID) bool {
	if d.history != nil {
		own := d.history.owned[id.Key()]
		return own.delivered && !own.excluded
	}
	if d.peers.ownership.Inventory == nil {
		return false
	}
	for _, entry := range d.peers.ownership.Inventory.Entries {
		if delivered, err := manifest.DecodeID(entry.ID); err == nil && delivered.Kind == id.Kind && delivered.Name == id.Name {
			return !entry.Excluded
		}
	}
	return false
}

// skips reports whether the delivery leaves an object out without reading it.
func (d *destination) skips(o manifest.Object) bool { return d.exclusionOf(o, nil).Never }

// warnAboutSkipped names the objects that are skipped.
func (d *destination) warnAboutSkipped(objects manifest.Objects) {
	for _, o := range objects {
		if excluded := d.exclusionOf(o, nil); excluded.Never {
			d.out.Warn("%s is skipped, because %s; to deploy it, remove the annotation", o.ID, excluded.Reason())
		}
	}
}

// forRelease returns the destination of a release, which declares its objects except the skipped ones. Those have not left the
// manifests, so they are not pruned either.
func (d *destination) forRelease() *destination {
	next, h := *d, *d.history
	next.payload.objects, next.history, h.owned = nil, &h, maps.Clone(h.owned)
	for _, o := range d.payload.objects {
		if d.skips(o) {
			delete(h.owned, o.Key())
		} else {
			next.payload.objects = append(next.payload.objects, o)
		}
	}
	all := next.payload.all()
	next.payload.declared = idsOf(append(all, d.createdNamespaces(all)...))
	return &next
}

// leavesAlone reports whether an object that is not skipped stays as it is. If report is set, it names the objects with a marker.
func (d *destination) leavesAlone(o manifest.Object, current *unstructured.Unstructured, report bool) bool {
	excluded := d.exclusionOf(o, current)
	own := o.Exclusion(d.spec.Helm())
	stays := excluded.Excludes() && current != nil
	switch {
	case !report, d.spec.External():
	case stays:
		d.out.Warn("%s stays as it is, because %s; to update it, remove the annotation", o.ID, excluded.Reason())
	case own.Excludes() && !excluded.Excludes() && !d.payload.isAwaitedTest(o):
		d.out.Warn("%s", own.Warning(o.ID))
	}
	return stays
}

// planWrites returns a write for each object that does not stay as it is, and records the excluded ones for the inventory.
func (pl *planner) planWrites(set *changeSet) {
	set.excluded = map[manifest.Key]bool{}
	for _, o := range pl.payload.objects {
		current := set.live[o.Key()]
		present := current
		if current != nil && terminating(current) {
			present = nil
		}
		set.excluded[o.Key()] = pl.exclusionOf(o, present).Excludes()
		if !pl.leavesAlone(o, present, pl.mode != forVerify) {
			set.writes = append(set.writes, &write{object: o, live: current})
		}
	}
}

// withoutExcluded removes from the changes between two payloads those that the delivery would not make. next is the new payload.
func (d *destination) withoutExcluded(changes []diff.Change, next manifest.Objects) []diff.Change {
	return slices.DeleteFunc(changes, func(c diff.Change) bool {
		i := slices.IndexFunc(next, func(o manifest.Object) bool { return o.ID == c.ID })
		return i >= 0 && (d.skips(next[i]) || d.leavesAlone(next[i], c.Before, true))
	})
}

// protectedOnlyByManifest reports whether a manifest has a marker against pruning that its live object lacks. live may be nil.
func protectedOnlyByManifest(o manifest.Object, live *unstructured.Unstructured) bool {
	return live != nil && pruneProtection(o.Content) != "" && pruneProtection(live) == ""
}

// hasWritten reports whether the Unit has applied a live object.
func (d *destination) hasWritten(live *unstructured.Unstructured) bool {
	key := manifest.IDOf(live).Key()
	return d.history.owned[key].uid == string(live.GetUID()) || slices.Contains(managed.Appliers(live), d.peers.manager)
}
