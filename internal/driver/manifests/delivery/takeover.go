package delivery

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// prepare adapts the manifest of an existing object, and sets the fields that pass to the Unit before its apply. Without a takeover, a
// field that an earlier deployer has set could be neither changed nor removed.
//
// The Unit always takes the fields of its predecessors: the Units that have given the object up, as after a rename. At its first
// delivery of the object, it also takes the fields of kubectl apply and Helm, and adopts the object from Argo CD, Flux and kubectl's
// other commands.
func (v *previewer) prepare(ctx context.Context, w *write) {
	key, live := w.object.Key(), w.live
	var tools, from []string
	delivered := fieldpath.NewSet() // by this Unit or its predecessors
	for _, entry := range managed.Entries(live) {
		switch name := entry.Manager; {
		case slices.Contains(managed.ToolManagers, name):
			tools = append(tools, name)
		case name != v.manager && v.peers.gaveUp(ctx, name, key):
			from = append(from, name)
			delivered = delivered.Union(managed.FieldsOf(entry))
		case name == v.manager:
			delivered = delivered.Union(managed.FieldsOf(entry))
		}
	}
	own := v.history.owned[key]
	updated := own.delivered && !own.excluded
	first := !updated && delivered.Empty() // afterwards, a change by kubectl or Helm is a manual edit
	if first {
		from = append(from, tools...)
	} else if delivered.Empty() && v.returnsFromRelease(ctx, live) {
		from = append(from, "helm")
	}
	body := w.object.Body()
	t, keptSize := v.resolver.Prepare(ctx, body, live, managed.PrepareOptions{Manager: v.manager, From: from, First: first,
		AdoptsAgain: v.adoptsAgain, Unchanged: v.history.digest == v.spec.Materialization.Digest})
	if keptSize != "" {
		v.out.Warn("%s", keptSize)
	}
	// A record without a UID may come from an older gitopsctr, which did no takeover at the first delivery. Make up for that now, as
	// far as it does not change the object.
	if !first && own.uid == "" && len(tools) > 0 {
		delivered = delivered.Union(managed.SecretKeys(delivered))
		v.redundantFields(ctx, live, delivered, t.From).Iterate(func(p fieldpath.Path) { t.Fields = append(t.Fields, p.Copy()) })
	}
	w.object.Content, w.takeover = body, t
}

// returnsFromRelease reports whether a live object has moved to the release of another Unit, which has given it up again or is about to.
func (v *previewer) returnsFromRelease(ctx context.Context, live *unstructured.Unstructured) bool {
	owner, err := v.peers.deployers.OwnerOf(live)
	if err != nil || !owner.Ours { // Helm's fields then stay, or are conflicts
		return false
	}
	return !owner.Current || v.peers.deployers.ReleaseGivesUp(ctx, owner.Release, manifest.IDOf(live))
}

// redundantFields returns the fields of kubectl and Helm that can pass to the Unit without changing the object: those that
// were delivered too, and defaults. The rest, such as replicas that the manifest omits, must stay.
func (v *previewer) redundantFields(ctx context.Context, live *unstructured.Unstructured, delivered *fieldpath.Set, predecessors []string) *fieldpath.Set {
	theirs := managed.Fields(live, managed.ToolManagers...)
	others := managed.FieldsOfOthers(live, slices.Concat(managed.ToolManagers, predecessors, []string{v.manager}))
	redundant := theirs.Intersection(delivered).Difference(others)
	defaults, err := managed.Defaults(ctx, v.cluster, live, managed.ToolManagers, delivered.Union(others))
	if err != nil { // the object is not valid without their fields
		return redundant
	}
	return redundant.Union(defaults)
}

// warnAboutUnadopted warns about the objects that Argo CD or Flux will still have fields of after the release.
func (pl *planner) warnAboutUnadopted(set *changeSet) {
	unadopted := managed.Unadopted{}
	for _, w := range set.writes {
		if w.keepsObject() {
			unadopted.Add(w.ID, w.takeover.UnadoptedTools(w.object.Body(), w.live))
		}
	}
	pl.out.WarnAll(unadopted.Warnings(pl.unit)...)
}

// warnAboutEdits names the manual edits that the release leaves in its objects.
func (pl *planner) warnAboutEdits(set *changeSet) {
	for _, w := range set.writes {
		if w.keepsObject() {
			pl.out.WarnAll(w.takeover.EditWarnings(w.object.Body(), nil, w.live, pl.spec.Delivery.KubeContext)...)
		}
	}
}

// keepsObject reports whether the write applies to a live object that stays.
func (w *write) keepsObject() bool {
	return w.live != nil && !terminating(w.live) && w.Action != diff.Replace && !w.left
}
