package changeset

import (
	"maps"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// An edit is the change of one attribute.
type edit struct{ before, after Value }

// edits holds changed attributes by JSON Pointer.
type edits map[string]edit

// edits returns the attributes that the action changes.
func (r Resource) edits() edits {
	changed := edits{}
	if r.Action != Destroy && r.Action != Forget {
		changed.diff("", r.Before, r.After)
	}
	return changed
}

// creation returns the half of a replacement that creates the new object.
func (r Resource) creation() Resource {
	return Resource{Address: r.Address, Action: Create, After: r.After}
}

// diff adds the differences between two values at a path. It descends into objects and single nested blocks. Any other list counts as
// one attribute, because its indexes are not stable.
func (changed edits) diff(path string, before, after Value) {
	switch {
	case equal(before, after):
		return
	case before.sensitive || after.sensitive: // do not descend: the keys of a sensitive object are secret too
		changed[path] = edit{before, after.Sensitive()}
	case before.objectOrNull() && after.objectOrNull() && len(before.fields)+len(after.fields) > 0:
		for key := range union(before.fields, after.fields) {
			changed.diff(path+"/"+document.PointerToken(key), before.fields[key], after.fields[key])
		}
	case after.block() && before.block():
		changed.diff(path+"/0", before.items[0], after.items[0])
	case after.block() && before.null():
		changed.diff(path+"/0", Value{}, after.items[0])
	default:
		changed[path] = edit{before, after}
	}
}

// items splits the edit of a list of named objects, such as containers, into edits of its items. It returns nil for other values.
func (e edit) items(path string) edits {
	before, after := e.before.byName(), e.after.byName()
	if len(before) == 0 || len(after) == 0 {
		return nil
	}
	changed := edits{}
	for key := range union(before, after) {
		item := path + "/" + document.PointerToken(key)
		if before[key].null() || after[key].null() {
			changed[item] = edit{before[key], after[key]} // an item is added or removed as a whole
		} else {
			changed.diff(item, before[key], after[key])
		}
	}
	return changed
}

// byName returns the items of a list of named objects under keys such as "name=web". It returns nil if a name is missing, repeated or
// sensitive. Each item but the first gets the name of its predecessor in the extra field "(follows)", so that reordering the list counts
// as a change.
func (v Value) byName() map[string]Value {
	named := map[string]Value{}
	for i, item := range v.items {
		name := item.fields["name"]
		sensitive := v.sensitive || item.sensitive || name.sensitive
		if name.scalar == nil || sensitive {
			return nil
		}
		if i > 0 {
			item = item.With("(follows)", v.items[i-1].fields["name"])
		}
		named["name="+name.scalar.Text] = item
	}
	if len(named) != len(v.items) {
		return nil
	}
	return named
}

func union(a, b map[string]Value) map[string]Value {
	both := map[string]Value{}
	maps.Copy(both, a)
	maps.Copy(both, b)
	return both
}
