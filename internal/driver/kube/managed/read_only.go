package managed

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

// This file serves plans whose credentials cannot send dry runs. The deployment repeats their prediction, to compare it with the reviewed
// one. So nothing here may depend on the result of a dry run.

// WithoutRemoved returns a copy of live without the fields that the takeover and an apply of body are known to remove.
func (t Takeover) WithoutRemoved(body, live *unstructured.Unstructured) *unstructured.Unstructured {
	if t.Adoption.defaults != nil {
		taken := map[string]*fieldpath.Set{}
		for tool, fields := range t.Adoption.taken {
			taken[tool] = fields.Difference(t.Adoption.defaults)
		}
		t.Adoption.taken = taken
	}
	removed := t.Owned(live).Intersection(explicitFields(live).Union(Tracking(live))).Union(fieldpath.NewSet(t.Fields...))
	pruned := live.DeepCopy()
	keep := Declared(body, FieldsOfOthers(live, nil).Union(SecretKeys(removed))).Union(t.remaining(live))
	RemoveFields(pruned.Object, removed.Difference(metadataMaps), keep)
	return pruned
}

// explicitFields returns the fields that are known to come from a manifest. A server-side apply owns only those. Any other write also
// owns the server's defaults, so only its list items and data count, and the manifest that a client-side apply has recorded.
func explicitFields(live *unstructured.Unstructured) *fieldpath.Set {
	all := FieldsOfOthers(live, nil)
	var recorded unstructured.Unstructured
	text, _ := FieldAt(live.Object, lastApplied).(string)
	_ = recorded.UnmarshalJSON([]byte(text)) // most objects have none
	isItemOrData := func(path fieldpath.Path) bool { return isItem(path) || path[0].String() == ".data" }
	explicit := Declared(&recorded, all).Union(selectFields(all, isItemOrData))
	for _, entry := range Entries(live) {
		if entry.Operation == metav1.ManagedFieldsOperationApply {
			explicit = explicit.Union(FieldsOf(entry))
		}
	}
	return explicit
}

// Repeated returns those of the fields to which body gives the same value as each of the earlier manifests. Predict can keep their live
// values, which the server or a webhook may have rewritten. Without an earlier manifest, it returns none.
func Repeated(body *unstructured.Unstructured, fields *fieldpath.Set, earlier ...*unstructured.Unstructured) *fieldpath.Set {
	return selectFields(fields, func(path fieldpath.Path) bool {
		differs := func(other *unstructured.Unstructured) bool { return !sameAt(body, other, path) }
		return len(earlier) > 0 && !slices.ContainsFunc(earlier, differs)
	})
}

// Foresees reports whether a prediction changes every field of live that the actual result changes. Tracking fields do not count, nor
// do fields without an owner or without a live value, which the server fills in.
func Foresees(live, predicted, actual *unstructured.Unstructured) bool {
	owned := FieldsOfOthers(live, nil).Leaves().Difference(Tracking(live)).Difference(metadataMaps)
	missed := selectFields(owned, func(path fieldpath.Path) bool {
		if isStatus(path) || FieldAt(live.Object, path) == nil {
			return false
		}
		return !sameAt(live, actual, path) && sameAt(live, predicted, path)
	})
	return missed.Empty()
}
