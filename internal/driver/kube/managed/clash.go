package managed

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
)

// A Clash is a set of live fields that a manifest does not set, and cannot be merged with.
//
// For example, an operator changes the number of a Service's port. The number identifies the list item, so the apply would add the
// manifest's port beside the edited one, and the server refuses two ports of one name. It reports no conflict, because the two
// managers own different fields. A Clash turns such fields into conflicts, which a takeover of Fields resolves.
type Clash struct {
	// Object is the result of the apply once the fields are removed.
	Object *unstructured.Unstructured
	// Fields are the fields to take over, so that the apply removes them.
	Fields []fieldpath.Path
	// Undone names the manual edits that a rollback reverts. Conflicts names all other fields.
	Undone, Conflicts []cluster.Conflict
	// live is the state from which Object was predicted.
	live *unstructured.Unstructured
}

// FindClash looks for the cause of failure, the error of a dry run of body, among the fields of other managers. It returns nil
// unless the object is valid without some of them.
//
// The dry run has preceded the takeover, so the cause may also be a field that t removes anyway. The Clash then has only an Object.
func (r *ConflictResolver) FindClash(ctx context.Context, body, live *unstructured.Unstructured, t Takeover, failure error) *Clash {
	if cluster.Violations(failure) == 0 {
		return nil
	}
	body = body.DeepCopy()
	t.Fields = slices.Clone(t.Fields)
	r.Settle(ctx, body, live, &t)
	// An apply cannot be previewed against another state than the live one. So predict its result, and have the server validate that.
	without := func(fields []fieldpath.Path) (*unstructured.Unstructured, error) {
		wider := t
		wider.Fields = slices.Concat(t.Fields, fields)
		return r.cluster.DryRunReplace(ctx, live, Predict(body, wider.prune(body, live), fieldpath.NewSet()))
	}
	clash := &Clash{live: live}
	clash.Object, failure = without(nil)
	if failure == nil && !t.Needed() {
		return nil // the prediction has missed the cause
	}
	for _, added := range t.Additions(body, live) {
		if cluster.Violations(failure) == 0 {
			break
		}
		fields := slices.Concat(clash.Fields, []fieldpath.Path{added}, pathsBelow(FieldsOfOthers(live, nil), added))
		object, err := without(fields)
		remaining := cluster.Violations(err)
		helps := err == nil || (remaining > 0 && remaining < cluster.Violations(failure))
		if helps {
			clash.Object, clash.Fields, failure = object, fields, err
			r.blame(clash, live, t, added)
		}
	}
	if failure != nil {
		return nil
	}
	return clash
}

// With returns the takeover that also removes the fields of a clash.
func (t Takeover) With(clash *Clash) Takeover {
	t.Fields = slices.Concat(t.Fields, clash.Fields)
	t.Undone = slices.Concat(t.Undone, clash.Undone)
	return t
}

// blame adds a field to the conflicts of a clash, once for each manager that owns it or a part of it.
func (r *ConflictResolver) blame(clash *Clash, live *unstructured.Unstructured, t Takeover, field fieldpath.Path) {
	editors, _ := t.otherManagers(live)
	for _, entry := range live.GetManagedFields() {
		owned := t.unadopted(entry)
		if t.includes(entry) || (!owned.Has(field) && len(pathsBelow(owned, field)) == 0) {
			continue
		}
		c := cluster.Conflict{Field: field.String(), Manager: entry.Manager}
		isEditor := slices.ContainsFunc(editors, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == entry.Manager })
		if r.mode.RolledBack && isEditor {
			clash.Undone = append(clash.Undone, c)
		} else {
			clash.Conflicts = append(clash.Conflicts, c)
		}
	}
}

// Additions returns the outermost fields that stay with other managers and that body lacks, apart from metadata and status.
func (t Takeover) Additions(body, live *unstructured.Unstructured) (additions []fieldpath.Path) {
	outermost := fieldpath.NewSet()
	t.remaining(live).Iterate(func(path fieldpath.Path) {
		if isStatus(path) || path[0].String() == ".metadata" {
			return
		}
		for i := range path {
			if FieldAt(body.Object, path[:i+1]) == nil {
				outermost.Insert(path[:i+1].Copy())
				return
			}
		}
	})
	outermost.Iterate(func(path fieldpath.Path) { additions = append(additions, path.Copy()) })
	return additions
}
