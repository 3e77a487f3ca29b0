package managed

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// OwnedPath finds the field that a conflict names. It returns nil if the object no longer has it.
func OwnedPath(live *unstructured.Unstructured, field string) (path fieldpath.Path) {
	if live == nil {
		return nil
	}
	FieldsOfOthers(live, nil).Iterate(func(p fieldpath.Path) {
		if p.String() == field {
			path = p.Copy()
		}
	})
	return path
}

// RemoveField deletes one field and keeps its parents.
func RemoveField(o *unstructured.Unstructured, path fieldpath.Path) {
	parent, _ := FieldAt(o.Object, path[:len(path)-1]).(map[string]any)
	if name := path[len(path)-1].FieldName; name != nil {
		delete(parent, *name)
	}
}

// CopyAtomicFields copies the live values of atomic maps, such as selectors, into original, if they are among fields. A
// client-side apply that starts from original then removes the keys that others have added, as a server-side apply does.
func CopyAtomicFields(original, live *unstructured.Unstructured, fields *fieldpath.Set) {
	Declared(original, fields.Intersection(FieldsOfOthers(live, nil).Leaves())).Iterate(func(path fieldpath.Path) {
		parent, _ := FieldAt(original.Object, path[:len(path)-1]).(map[string]any)
		atomic, isMap := FieldAt(live.Object, path).(map[string]any)
		if name := path[len(path)-1].FieldName; name != nil && isMap {
			parent[*name] = runtime.DeepCopyJSON(atomic)
		}
	})
}

// FieldAt returns the value at a path, or nil.
func FieldAt(node any, path fieldpath.Path) any {
	for _, e := range path {
		fields, _ := node.(map[string]any)
		items, _ := node.([]any)
		if e.FieldName != nil {
			node = fields[*e.FieldName]
		} else if i := slices.IndexFunc(items, func(item any) bool { return selects(e, item) }); i >= 0 {
			node = items[i]
		} else {
			return nil
		}
	}
	return node
}

// Declared returns those of the fields that a manifest sets, even if only to null.
func Declared(body *unstructured.Unstructured, fields *fieldpath.Set) *fieldpath.Set {
	declared := fieldpath.NewSet()
	fields.Iterate(func(path fieldpath.Path) {
		found := FieldAt(body.Object, path) != nil
		if name := path[len(path)-1].FieldName; name != nil {
			parent, _ := FieldAt(body.Object, path[:len(path)-1]).(map[string]any)
			_, found = parent[*name]
		}
		if found {
			declared.Insert(path.Copy())
		}
	})
	return declared
}

// RemoveFields deletes the fields in drop from a JSON value, except those that lead to a field in keep. It modifies maps in place.
func RemoveFields(node any, drop, keep *fieldpath.Set) any {
	removed := func(e fieldpath.PathElement) bool {
		// An apply records only the fields of a struct, but the server removes the struct with the last of them.
		implied := e.FieldName != nil && *e.FieldName != "metadata" && !drop.WithPrefix(e).Empty()
		kept := keep.Members.Has(e) || !keep.WithPrefix(e).Empty()
		return (implied || drop.Members.Has(e)) && !kept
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
				node[name] = RemoveFields(child, drop.WithPrefix(e), keep.WithPrefix(e))
			}
		}
	case []any:
		items := make([]any, 0, len(node))
		for _, item := range node {
			switch e, found := elementOf(drop, item); {
			case !found:
				items = append(items, item)
			case !removed(e):
				items = append(items, RemoveFields(item, drop.WithPrefix(e), keep.WithPrefix(e)))
			}
		}
		return items
	}
	return node
}

// Extract returns a JSON value that has only the given fields of node. The result shares their values with node.
func Extract(node any, fields *fieldpath.Set) any {
	if fields.Empty() {
		return node
	}
	switch node := node.(type) {
	case map[string]any:
		extracted := map[string]any{}
		for name, child := range node {
			if e := (fieldpath.PathElement{FieldName: &name}); fields.Members.Has(e) || !fields.WithPrefix(e).Empty() {
				extracted[name] = Extract(child, fields.WithPrefix(e))
			}
		}
		return extracted
	case []any:
		extracted := []any{}
		for _, item := range node {
			if e, found := elementOf(fields, item); found {
				extracted = append(extracted, Extract(item, withKeys(fields.WithPrefix(e), e)))
			}
		}
		return extracted
	}
	return node
}

// withKeys adds the keys of a list item to its fields.
func withKeys(fields *fieldpath.Set, item fieldpath.PathElement) *fieldpath.Set {
	keys := fieldpath.NewSet()
	if item.Key != nil {
		for _, key := range *item.Key {
			keys.Insert(fieldpath.MakePathOrDie(key.Name))
		}
	}
	return fields.Union(keys)
}

// elementOf returns the path element by which a set names a list item.
func elementOf(fields *fieldpath.Set, item any) (element fieldpath.PathElement, found bool) {
	match := func(e fieldpath.PathElement) {
		if !found && selects(e, item) {
			element, found = e, true
		}
	}
	fields.Members.Iterate(match)
	fields.Children.Iterate(match)
	return element, found
}

// selects reports whether a path element identifies a list item, by value or by key fields. A manifest may omit a key that has a
// default, such as the protocol of a port.
func selects(e fieldpath.PathElement, item any) bool {
	if e.Value != nil {
		return value.Equals(*e.Value, value.NewValueInterface(item))
	}
	fields, ok := item.(map[string]any)
	return ok && e.Key != nil && !slices.ContainsFunc(*e.Key, func(key value.Field) bool {
		if fields[key.Name] == nil {
			return key.Name == "protocol" && key.Value.Unstructured() != "TCP"
		}
		return !value.Equals(key.Value, value.NewValueInterface(fields[key.Name]))
	})
}
