package managed

import (
	"context"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// reclaimEdits adds manually edited fields to a takeover, so that they do not block the apply. It lists those that the apply
// will revert in t.Undone.
//
// For example, an operator raises a memory limit with kubectl edit, and then commits the same value. The manifest has now adopted
// the edit, but kubectl still owns the field. The server would report a conflict at the next change of the limit, and would never
// remove it. Reclaiming such a field loses nothing. An edit that the manifest has not adopted remains a conflict, except in a
// rollback and in the release that follows a kubectl rollout undo. These reclaim the field and so revert the edit.
func (r *ConflictResolver) reclaimEdits(ctx context.Context, body, live *unstructured.Unstructured, t *Takeover) {
	editors, deployers := t.otherManagers(live)
	if len(editors) == 0 {
		return
	}
	own := t.Owned(live)
	reclaimable := FieldsOfOthers(live, nil).Leaves().Difference(deployers)
	predicted := sync.OnceValue(func() *unstructured.Unstructured { return Predict(body, live, fieldpath.NewSet()) })
	for _, entry := range editors {
		edited := t.unadopted(entry)
		var conflicts []fieldpath.Path
		Declared(body, edited.Intersection(reclaimable)).Iterate(func(path fieldpath.Path) {
			c := cluster.Conflict{Field: path.String(), Manager: entry.Manager}
			if sameAt(body, live, path) || r.resolve(ctx, body, live, c, path) != disputed {
				return // there is no conflict, or it is one with a controller
			}
			// The manifest may have the edited value in another form, such as 0.5 for 500m. A null is never such a form, because it
			// removes the value.
			equivalent := FieldAt(body.Object, path) != nil && sameAt(predicted(), live, path)
			// An edit makes the editor the only owner. If we own the field too, we have applied the edited value since.
			adopted := own.Has(path) || equivalent
			if adopted {
				t.Fields = append(t.Fields, path.Copy())
			} else {
				conflicts = append(conflicts, path.Copy())
			}
		})
		exclusive := edited.Difference(own).Difference(deployers)
		for _, path := range r.reverted(ctx, entry.Manager, undo{body: body, live: live, edited: exclusive, conflicts: conflicts}) {
			t.Fields = append(t.Fields, path)
			t.Fields = append(t.Fields, pathsBelow(exclusive, path)...)
			t.Undone = append(t.Undone, cluster.Conflict{Field: path.String(), Manager: entry.Manager})
		}
		// Also reclaim the edits that have left the manifest, so that the apply removes them. That is safe only for kubectl: any
		// other editor may really be a controller that depends on the field.
		if isKubectl(entry.Manager) {
			dropped(body, edited, own).Difference(deployers).Iterate(func(path fieldpath.Path) { t.Fields = append(t.Fields, path.Copy()) })
		}
	}
}

// reverted returns the fields of one editor that the apply reverts. It adds the Unit's history to u only if that is needed.
func (r *ConflictResolver) reverted(ctx context.Context, editor string, u undo) []fieldpath.Path {
	switch {
	case r.mode.RolledBack:
		return u.conflicts
	case len(u.conflicts) == 0, !isKubectl(editor):
		return nil
	}
	u.versions = r.history(ctx, manifest.IDOf(u.live).Key())
	u.approximate = r.mode.Approximate
	return u.takenBack()
}

// otherManagers sorts the field managers that are not part of the takeover into editors and deployers. It returns the entries of
// the editors, and the fields of the deployers. kubectl always counts as an editor. Other editors, such as k9s and web consoles,
// have no common name. They are recognized by sending updates instead of server-side applies.
func (t Takeover) otherManagers(live metav1.Object) (editors []metav1.ManagedFieldsEntry, deployers *fieldpath.Set) {
	deployers = fieldpath.NewSet()
	for _, entry := range live.GetManagedFields() {
		updates := entry.Operation == metav1.ManagedFieldsOperationUpdate && !isDeployer(entry.Manager)
		switch {
		case t.includes(entry), entry.Subresource == "status": // neither an editor nor another deployer
		case updates, isKubectl(entry.Manager):
			editors = append(editors, entry)
		default:
			deployers = deployers.Union(t.unadopted(entry))
		}
	}
	return editors, deployers
}

func isKubectl(manager string) bool { return strings.HasPrefix(manager, "kubectl") }

// dropped returns the manually edited list items and map keys that an earlier manifest adopted and that body no longer has. edited
// are the fields of the editor, and own those of the deployer, so a field in both sets was adopted. dropped never returns
// spec.replicas, which users remove from a manifest when an autoscaler takes over.
func dropped(body *unstructured.Unstructured, edited, own *fieldpath.Set) *fieldpath.Set {
	shared := edited.Intersection(own)
	leaves := edited.Leaves()
	found := selectFields(shared.Difference(Declared(body, shared)), func(path fieldpath.Path) bool {
		parentStays := FieldAt(body.Object, path[:len(path)-1]) != nil
		isKey := parentStays && leaves.Has(path) && !path.Equals(replicasPath)
		return isItem(path) || isKey
	})
	// Include the edited fields below each found item, such as its defaults.
	return edited.Difference(edited.RecursiveDifference(found))
}

// sameAt reports whether two objects have the same value at a path.
func sameAt(a, b *unstructured.Unstructured, path fieldpath.Path) bool {
	return value.Equals(value.NewValueInterface(FieldAt(a.Object, path)), value.NewValueInterface(FieldAt(b.Object, path)))
}
