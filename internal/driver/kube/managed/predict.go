package managed

import (
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

// Predict returns the result of a forced apply without a dry run, for credentials that can only read. It does not predict the
// removal of fields that the manifest no longer sets.
//
// The server and admission webhooks rewrite some values, such as quantities and images, so a live value may differ from the
// manifest without having drifted. applied lists the fields that the deployer has set and still owns. These keep their live
// values: anyone who had changed such a field would have become its owner.
func Predict(body, live *unstructured.Unstructured, applied *fieldpath.Set) *unstructured.Unstructured {
	after := live.DeepCopy()
	rootOf(body.DeepCopy(), live, applied).overlay(after.Object)
	return after
}

// Matches reports whether the live object already has every field that a manifest sets. A false result does not prove a change,
// because the server rewrites some values.
func Matches(body, live *unstructured.Unstructured) bool {
	return rootOf(body, live, fieldpath.NewSet()).matches(live.Object)
}

// Contains reports whether a live value has everything that a part of a manifest sets, apart from empty values. Unlike Matches, it
// accepts additions everywhere.
func Contains(live, wanted any) bool {
	return part{written: wanted, own: fieldpath.NewSet(), all: fieldpath.NewSet()}.matches(live)
}

// A part is one value of a manifest: the whole object, or a field or list item at any depth. Predict and Matches descend through
// the manifest and the live object together. Each step to a child narrows the stored form and the sets of managed fields to that
// child.
type part struct {
	// written is the value in the manifest. stored is the same value as the server would store it (see storedForm), or nil if the
	// server drops it.
	written, stored any
	// own holds the fields below the value that the deployer owns, and all holds those that any manager owns. The sets also show
	// which keys identify list items.
	own, all *fieldpath.Set
	// applied is set if the deployer owns the value as a whole.
	applied bool
	// atomic is set in a value that an apply replaces as a whole, such as a selector. An added key is then a difference.
	atomic bool
}

// rootOf returns the part for a whole manifest.
func rootOf(body, live *unstructured.Unstructured, applied *fieldpath.Set) part {
	return part{written: body.Object, stored: storedForm(body), own: applied, all: FieldsOfOthers(live, nil)}
}

// child returns the part for the field or list item e. If no manager owns anything inside the child, but one owns the child itself,
// then the server treats the child as one atomic value.
func (p part) child(e fieldpath.PathElement, written, stored any) part {
	c := part{written: written, stored: stored, own: p.own.WithPrefix(e), all: p.all.WithPrefix(e), atomic: p.atomic}
	if c.all.Empty() {
		c.applied = p.own.Members.Has(e)
		c.atomic = c.atomic || p.all.Members.Has(e)
	}
	return c
}

func (p part) field(name string, written any) part {
	stored, _ := p.stored.(map[string]any)
	return p.child(fieldpath.PathElement{FieldName: &name}, written, stored[name])
}

// item returns the part for a list item, and the path element that names the item. The element is empty if no manager owns the
// item.
func (p part) item(index int, written any) (part, fieldpath.PathElement) {
	var stored any
	if items, _ := p.stored.([]any); index < len(items) {
		stored = items[index]
	}
	e, _ := elementOf(p.all, written)
	return p.child(e, written, stored), e
}

// matches reports whether the live value equals the manifest's value, ignoring defaults and the fields of other managers.
func (p part) matches(live any) bool {
	switch written := p.written.(type) {
	case nil:
		return true
	case map[string]any:
		return p.matchesFields(written, live)
	case []any:
		items, _ := live.([]any)
		if len(items) != len(written) {
			return false
		}
		for i := range written {
			if item, _ := p.item(i, written[i]); !item.matches(items[i]) {
				return false
			}
		}
		return true
	}
	if live == nil { // the server may drop a zero value, such as hostNetwork: false
		return p.stored == nil && reflect.ValueOf(p.written).IsZero()
	}
	return live == p.written || reflect.DeepEqual(live, p.stored)
}

// matchesFields is matches for a map. The live map may have further keys, unless it is atomic and they are not defaults.
func (p part) matchesFields(written map[string]any, live any) bool {
	if live == nil && p.stored != nil {
		return false
	}
	fields, _ := live.(map[string]any)
	for name, value := range written {
		if !p.field(name, value).matches(fields[name]) {
			return false
		}
	}
	if !p.atomic {
		return true
	}
	stored, _ := p.stored.(map[string]any)
	for name, value := range fields {
		added := written[name] == nil && stored[name] == nil && value != nil
		if added && !isDefault(name, value) {
			return false
		}
	}
	return true
}

// overlay merges the manifest's value into the live value and returns the result. It modifies the maps in live.
func (p part) overlay(live any) any {
	// A value that the deployer still owns has not been edited. An empty struct is the exception, because a struct keeps its owner
	// when someone removes its last field.
	emptied := reflect.DeepEqual(live, map[string]any{})
	if (p.applied && !emptied) || p.matches(live) {
		return live
	}
	if p.atomic {
		return p.written
	}
	switch written := p.written.(type) {
	case map[string]any:
		fields, _ := live.(map[string]any)
		if fields == nil {
			return written
		}
		for name := range written {
			if value := p.field(name, written[name]).overlay(fields[name]); value != nil {
				fields[name] = value
			}
		}
		return fields
	case []any:
		if p.all.Empty() { // without managed fields, the keys that identify its items are unknown
			return written
		}
		items, _ := live.([]any)
		return p.overlayItems(written, items)
	}
	return p.written
}

// overlayItems is overlay for a list with keys. The manifest decides the order of its own items.
func (p part) overlayItems(written, items []any) []any {
	var places []int
	var merged []any
	for i := range written {
		item, e := p.item(i, written[i])
		at := slices.IndexFunc(items, func(other any) bool { return selects(e, other) })
		if at >= 0 {
			items[at] = item.overlay(items[at])
		} else {
			at = len(items)
			items = append(items, written[i])
		}
		if !slices.Contains(places, at) {
			places, merged = append(places, at), append(merged, items[at])
		}
	}
	slices.Sort(places)
	for i, at := range places {
		items[at] = merged[i]
	}
	return items
}
