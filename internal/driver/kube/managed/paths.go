package managed

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// This file reads and edits unstructured objects by the paths of managed fields, such as .spec.containers[name="web"].image. Each
// element of a path is a field name, or selects a list item by its keys or its value. A fieldpath.Set is a tree of such paths:
// Members are the paths that end at its top level, and WithPrefix(e) is the subtree below the element e.

// OwnedPath finds the field that a conflict names. It returns nil if the object no longer has it.
func OwnedPath(live *unstructured.Unstructured, field string) fieldpath.Path {
	if live == nil {
		return nil
	}
	return pathNamed(FieldsOfOthers(live, nil), field)
}

// pathNamed returns the one of the fields that is printed as name, or nil.
func pathNamed(fields *fieldpath.Set, name string) (path fieldpath.Path) {
	fields.Iterate(func(p fieldpath.Path) {
		if p.String() == name {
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

// CopyAtomicFields makes a client-side apply treat atomic maps, such as selectors, as a server-side apply does, which replaces them
// as a whole.
//
// A client-side apply removes only the keys that are in original, the manifest that was applied before. So CopyAtomicFields
// overwrites each atomic map of original that is among fields with its live value, including the keys that others have added.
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

// isBelow reports whether a path leads to a field inside parent.
func isBelow(path, parent fieldpath.Path) bool {
	return len(path) > len(parent) && path[:len(parent)].Equals(parent)
}

// pathsBelow returns those of the fields that are inside parent.
func pathsBelow(fields *fieldpath.Set, parent fieldpath.Path) (paths []fieldpath.Path) {
	fields.Iterate(func(path fieldpath.Path) {
		if isBelow(path, parent) {
			paths = append(paths, path.Copy())
		}
	})
	return paths
}

// leafPaths returns the paths of the values in node, which is the part of a manifest at the path at. It selects list items by
// their name. A list whose items have none counts as one value.
func leafPaths(node any, at fieldpath.Path) (paths []fieldpath.Path) {
	switch node := node.(type) {
	case map[string]any:
		for name, child := range node {
			paths = append(paths, leafPaths(child, append(at.Copy(), fieldpath.PathElement{FieldName: &name}))...)
		}
	case []any:
		for _, item := range node {
			fields, _ := item.(map[string]any)
			name, named := fields["name"].(string)
			if !named {
				return []fieldpath.Path{at}
			}
			paths = append(paths, leafPaths(item, append(at.Copy(), fieldpath.PathElement{Key: fieldpath.KeyByFields("name", name)}))...)
		}
	default:
		return []fieldpath.Path{at}
	}
	return paths
}

// selectFields returns those of the fields that match.
func selectFields(fields *fieldpath.Set, matches func(fieldpath.Path) bool) *fieldpath.Set {
	selected := fieldpath.NewSet()
	fields.Iterate(func(path fieldpath.Path) {
		if matches(path) {
			selected.Insert(path.Copy())
		}
	})
	return selected
}

// isItem reports whether a path leads to a list item.
func isItem(path fieldpath.Path) bool { return path[len(path)-1].FieldName == nil }

// Declared returns those of the fields that a manifest sets, even if only to null.
func Declared(body *unstructured.Unstructured, fields *fieldpath.Set) *fieldpath.Set {
	return selectFields(fields, func(path fieldpath.Path) bool {
		if isItem(path) {
			return FieldAt(body.Object, path) != nil
		}
		parent, _ := FieldAt(body.Object, path[:len(path)-1]).(map[string]any)
		_, found := parent[*path[len(path)-1].FieldName]
		return found
	})
}

// RemoveFields deletes the fields in drop from a JSON value, except those that lead to a field in keep. It modifies maps in place.
func RemoveFields(node any, drop, keep *fieldpath.Set) any {
	if drop.Empty() {
		return node
	}
	switch node := node.(type) {
	case map[string]any:
		for name, child := range node {
			if e := (fieldpath.PathElement{FieldName: &name}); removes(e, drop, keep) {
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
			case !removes(e, drop, keep):
				items = append(items, RemoveFields(item, drop.WithPrefix(e), keep.WithPrefix(e)))
			}
		}
		return items
	}
	return node
}

// removes reports whether RemoveFields deletes the child e of a value as a whole.
func removes(e fieldpath.PathElement, drop, keep *fieldpath.Set) bool {
	if hasAtOrBelow(keep, e) {
		return false
	}
	// Managed fields list the fields of a struct, but not the struct itself. The server removes the struct with its last field.
	emptiesStruct := e.FieldName != nil && *e.FieldName != "metadata" && !drop.WithPrefix(e).Empty()
	return emptiesStruct || drop.Members.Has(e)
}

// hasAtOrBelow reports whether a set has the child e, or any field inside that child.
func hasAtOrBelow(fields *fieldpath.Set, e fieldpath.PathElement) bool {
	return fields.Members.Has(e) || !fields.WithPrefix(e).Empty()
}

// Extract returns a JSON value that has only the given fields of node. The result shares their values with node. An empty set
// selects all of node, as it does below a field that is selected as a whole.
func Extract(node any, fields *fieldpath.Set) any {
	if fields.Empty() {
		return node
	}
	switch node := node.(type) {
	case map[string]any:
		extracted := map[string]any{}
		for name, child := range node {
			if e := (fieldpath.PathElement{FieldName: &name}); hasAtOrBelow(fields, e) {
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

// withKeys returns the fields of a list item together with its key fields, without which the item could not be identified.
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

// selects reports whether a path element identifies a list item, by its value or by its key fields, such as [name="web"].
func selects(e fieldpath.PathElement, item any) bool {
	if e.Value != nil {
		return value.Equals(*e.Value, value.NewValueInterface(item))
	}
	fields, isMap := item.(map[string]any)
	if !isMap || e.Key == nil {
		return false
	}
	for _, key := range *e.Key {
		if !matchesKey(fields, key) {
			return false
		}
	}
	return true
}

// matchesKey reports whether a list item has the value of one key field. A manifest may omit a key field that has a default. An
// omitted protocol means TCP, and any other omitted field matches every value.
func matchesKey(item map[string]any, key value.Field) bool {
	if item[key.Name] != nil {
		return value.Equals(key.Value, value.NewValueInterface(item[key.Name]))
	}
	if key.Name == "protocol" {
		return key.Value.Unstructured() == "TCP"
	}
	return true
}
