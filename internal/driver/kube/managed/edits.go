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
)

// ReclaimEdits adds manually edited fields to a takeover, so that they do not block the apply. It returns the edits that the apply
// will revert.
//
// After the manifest in Git has adopted the value of an edit, the editor still owns the field. The server would then report a
// conflict at the next change, and would never remove the field. Reclaiming such a field loses nothing. A rollback also reclaims,
// and so reverts, the edits that Git has not adopted.
func (a *Arbiter) ReclaimEdits(ctx context.Context, body, live *unstructured.Unstructured, t *Takeover) (undone []cluster.Conflict) {
	editors, deployers := t.otherManagers(live)
	if len(editors) == 0 {
		return nil
	}
	own := t.Owned(live)
	reclaimable := FieldsOfOthers(live, nil).Leaves().Difference(deployers)
	predicted := sync.OnceValue(func() *unstructured.Unstructured { return Predict(body, live, fieldpath.NewSet()) })
	for _, entry := range editors {
		edited := FieldsOf(entry)
		Declared(body, edited.Intersection(reclaimable)).Iterate(func(path fieldpath.Path) {
			c := cluster.Conflict{Field: path.String(), Manager: entry.Manager}
			if sameAt(body, live, path) || a.rule(ctx, body, live, c, path) != disputed {
				return
			}
			// The value may differ only in its form, as 0.5 and 500m do. A null has no such form: it removes the value.
			equivalent := FieldAt(body.Object, path) != nil && sameAt(predicted(), live, path)
			adopted := own.Has(path) || equivalent
			if !adopted && !a.rolledBack {
				return
			}
			t.Fields = append(t.Fields, path.Copy())
			if !adopted {
				undone = append(undone, c)
			}
		})
		if isKubectl(entry.Manager) { // a controller may depend on a field that leaves the manifest
			dropped(body, edited, own).Difference(deployers).Iterate(func(path fieldpath.Path) { t.Fields = append(t.Fields, path.Copy()) })
		}
	}
	return undone
}

// otherManagers returns the entries of manual edits, and the fields of other deployers. Editors such as k9s and web consoles have
// no common name, but they send updates, while deployers use server-side apply.
func (t Takeover) otherManagers(live metav1.Object) (editors []metav1.ManagedFieldsEntry, deployers *fieldpath.Set) {
	deployers = fieldpath.NewSet()
	for _, entry := range live.GetManagedFields() {
		updates := entry.Operation == metav1.ManagedFieldsOperationUpdate && !isDeployer(entry.Manager)
		switch {
		case t.includes(entry), entry.Subresource == "status":
		case updates, isKubectl(entry.Manager):
			editors = append(editors, entry)
		default:
			deployers = deployers.Union(FieldsOf(entry))
		}
	}
	return editors, deployers
}

func isKubectl(manager string) bool { return strings.HasPrefix(manager, "kubectl") }

// dropped returns the manually edited list items and keys that an earlier manifest adopted and that body no longer has. It never
// returns spec.replicas, which is removed from a manifest when an autoscaler takes over.
func dropped(body *unstructured.Unstructured, edited, own *fieldpath.Set) *fieldpath.Set {
	shared := edited.Intersection(own)
	leaves := edited.Leaves()
	found := fieldpath.NewSet()
	shared.Difference(Declared(body, shared)).Iterate(func(path fieldpath.Path) {
		isItem := path[len(path)-1].FieldName == nil
		parentStays := FieldAt(body.Object, path[:len(path)-1]) != nil
		isKey := parentStays && leaves.Has(path) && !path.Equals(replicasPath)
		if isItem || isKey {
			found.Insert(path.Copy())
		}
	})
	// Include the edited fields below each found item, such as its defaults.
	return edited.Difference(edited.RecursiveDifference(found))
}

// sameAt reports whether two objects have the same value at a path.
func sameAt(a, b *unstructured.Unstructured, path fieldpath.Path) bool {
	return value.Equals(value.NewValueInterface(FieldAt(a.Object, path)), value.NewValueInterface(FieldAt(b.Object, path)))
}
