package managed

import (
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

// Predict returns the result of a forced apply without a dry run, for credentials that can only read. It does not predict removals.
//
// The server and admission webhooks rewrite some values, such as quantities and images. applied are the fields that have the
// manifest's value in such a form: the deployer has set them, and still owns them. Whoever changes a field becomes its owner.
func Predict(body, live *unstructured.Unstructured, applied *fieldpath.Set) *unstructured.Unstructured {
	after := live.DeepCopy()
	overlay(after.Object, body.DeepCopy().Object, applied, FieldsOfOthers(live, nil))
	return after
}

// overlay merges a manifest's value into the live one, whose maps it modifies. all are the fields of every manager, which show
// the keys of lists.
func overlay(live, wanted any, own, all *fieldpath.Set) any {
	below := func(e fieldpath.PathElement, live, wanted any) any {
		emptied := reflect.DeepEqual(live, map[string]any{}) // a struct keeps its owner when its last field is removed
		if Holds(live, wanted) || own.Members.Has(e) && all.WithPrefix(e).Empty() && !emptied {
			return live
		}
		return overlay(live, wanted, own.WithPrefix(e), all.WithPrefix(e))
	}
	switch wanted := wanted.(type) {
	case map[string]any:
		fields, _ := live.(map[string]any)
		if fields == nil {
			return wanted
		}
		for name := range wanted {
			if value := below(fieldpath.PathElement{FieldName: &name}, fields[name], wanted[name]); value != nil {
				fields[name] = value
			}
		}
		return fields
	case []any:
		if all.Empty() { // the list is atomic
			return wanted
		}
		items, _ := live.([]any)
		for _, item := range wanted {
			e, _ := elementOf(all, item)
			if i := slices.IndexFunc(items, func(other any) bool { return selects(e, other) }); i >= 0 {
				items[i] = below(e, items[i], item)
			} else {
				items = append(items, item)
			}
		}
		return items
	}
	return wanted
}

// Holds reports whether a live value has everything that a manifest sets. The server drops empty values. It also rewrites
// some, such as quantities, so false proves nothing.
func Holds(live, wanted any) bool {
	switch wanted := wanted.(type) {
	case nil:
		return true
	case map[string]any:
		fields, _ := live.(map[string]any)
		for key, value := range wanted {
			if !Holds(fields[key], value) {
				return false
			}
		}
		return true
	case []any:
		items, _ := live.([]any)
		return slices.EqualFunc(items, wanted, Holds)
	}
	return live == wanted || live == nil && reflect.ValueOf(wanted).IsZero()
}
