package delivery

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

const (
	managerPrefix = "gitopsctr-"
	// maxManager is the server's limit on the length of a field manager's name.
	maxManager = 128
)

// fieldManager returns the name under which a Unit owns fields (docs/spec/g-drivers.md, section 5.7). It must never change.
func fieldManager(environment, unit string) string {
	name := managerPrefix + environment + "-" + unit
	characters := []rune(name)
	if len(characters) <= maxManager {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return string(characters[:maxManager-17]) + "-" + hex.EncodeToString(sum[:])[:16]
}

// managers returns an object's field managers, ignoring subresources such as status and scale.
func managers(o metav1.Object) []metav1.ManagedFieldsEntry {
	return slices.DeleteFunc(slices.Clone(o.GetManagedFields()), func(e metav1.ManagedFieldsEntry) bool { return e.Subresource != "" })
}

// appliers returns the managers that use server-side apply.
func appliers(o metav1.Object) []string {
	var names []string
	for _, entry := range managers(o) {
		if entry.Operation == metav1.ManagedFieldsOperationApply {
			names = append(names, entry.Manager)
		}
	}
	return names
}

// appliedFields returns the fields that the named managers own.
func appliedFields(o metav1.Object, names ...string) *fieldpath.Set {
	fields := fieldpath.NewSet()
	for _, entry := range managers(o) {
		if slices.Contains(names, entry.Manager) {
			fields = fields.Union(fieldsOf(entry))
		}
	}
	return fields
}

// fieldsOfOthers returns the fields of subresources and of all managers but the named ones.
func fieldsOfOthers(o metav1.Object, names []string) *fieldpath.Set {
	fields := fieldpath.NewSet()
	for _, entry := range o.GetManagedFields() {
		if entry.Subresource != "" || !slices.Contains(names, entry.Manager) {
			fields = fields.Union(fieldsOf(entry))
		}
	}
	return fields
}

// shareFields reports whether two managers set the same field, which means that both deploy the object.
func shareFields(o metav1.Object, a, b string) bool {
	return !appliedFields(o, a).Leaves().Intersection(appliedFields(o, b).Leaves()).Empty()
}

func fieldsOf(entry metav1.ManagedFieldsEntry) *fieldpath.Set {
	fields := fieldpath.NewSet()
	if entry.FieldsV1 == nil {
		return fields
	}
	if raw, err := entry.FieldsV1.MarshalJSON(); err != nil || fields.FromJSON(bytes.NewReader(raw)) != nil {
		return fieldpath.NewSet() // the server stores only entries that it can decode
	}
	return fields
}

func withFields(entry metav1.ManagedFieldsEntry, fields *fieldpath.Set) (metav1.ManagedFieldsEntry, error) {
	raw, err := fields.ToJSON()
	if err != nil {
		return entry, err
	}
	entry.FieldsType, entry.FieldsV1 = "FieldsV1", &metav1.FieldsV1{}
	return entry, entry.FieldsV1.UnmarshalJSON(raw)
}

// removeFields deletes the fields in drop from a JSON value, except those that lead to a field in keep. It modifies maps in place.
func removeFields(node any, drop, keep *fieldpath.Set) any {
	removed := func(e fieldpath.PathElement) bool {
		// An apply records only the fields of a struct, but the server removes the struct with the last of them.
		implied := e.FieldName != nil && *e.FieldName != "metadata" && !drop.WithPrefix(e).Empty()
		return (implied || drop.Members.Has(e)) && !keep.Members.Has(e) && keep.WithPrefix(e).Empty()
	}
	if drop.Empty() {
		return node
	}
	switch node := node.(type) {
	case map[string]any:
		for name, child := range node {
			if e := (fieldpath.PathElement{FieldName: &name}); removed(e) {
				delete(node, name)
			} else {
				node[name] = removeFields(child, drop.WithPrefix(e), keep.WithPrefix(e))
			}
		}
	case []any:
		var elements []fieldpath.PathElement
		collect := func(e fieldpath.PathElement) { elements = append(elements, e) }
		drop.Members.Iterate(collect)
		drop.Children.Iterate(collect)
		items := make([]any, 0, len(node))
		for _, item := range node {
			switch i := slices.IndexFunc(elements, func(e fieldpath.PathElement) bool { return selects(e, item) }); {
			case i < 0:
				items = append(items, item)
			case !removed(elements[i]):
				items = append(items, removeFields(item, drop.WithPrefix(elements[i]), keep.WithPrefix(elements[i])))
			}
		}
		return items
	}
	return node
}

// selects reports whether a path element identifies a list item, by value or by key fields.
func selects(e fieldpath.PathElement, item any) bool {
	if e.Value != nil {
		return value.Equals(*e.Value, value.NewValueInterface(item))
	}
	fields, ok := item.(map[string]any)
	return ok && e.Key != nil && !slices.ContainsFunc(*e.Key, func(key value.Field) bool {
		return !value.Equals(key.Value, value.NewValueInterface(fields[key.Name]))
	})
}
