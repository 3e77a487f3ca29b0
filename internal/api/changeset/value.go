package changeset

import (
	"maps"
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Value is an immutable JSON value whose parts may be unknown or sensitive. The zero Value is null.
type Value struct {
	scalar             *document.Node
	fields             map[string]Value
	items              []Value
	unknown, sensitive bool
}

// Unknown returns a value that is known only after an apply.
func Unknown() Value { return Value{unknown: true} }

// String returns a known string.
func String(s string) Value { return Value{scalar: document.NewString(s)} }

// List returns a list.
func List(items ...Value) Value { return Value{items: append([]Value{}, items...)} }

// Object returns an object. A null field is the same as a missing one.
func Object(fields map[string]Value) Value {
	v := Value{fields: map[string]Value{}}
	for key, field := range fields {
		if !field.null() {
			v.fields[key] = field
		}
	}
	return v
}

// ValueOf converts a document. The parts at the given JSON Pointers are unknown.
func ValueOf(n *document.Node, unknown ...string) Value { return valueAt("", n, unknown) }

func valueAt(path string, n *document.Node, unknown []string) Value {
	switch {
	case slices.Contains(unknown, path):
		return Unknown()
	case n.IsNull():
		return Value{}
	case n.Kind == document.Map:
		fields := map[string]Value{}
		for _, f := range n.Fields() {
			fields[f.Key] = valueAt(path+"/"+document.PointerToken(f.Key), f.Value, unknown)
		}
		return Object(fields)
	case n.Kind == document.List:
		v := List()
		for i, item := range n.Items() {
			v.items = append(v.items, valueAt(path+"/"+strconv.Itoa(i), item, unknown))
		}
		return v
	}
	return Value{scalar: n}
}

// With returns an object with one field replaced.
func (v Value) With(key string, field Value) Value {
	v = Object(v.fields)
	v.fields[key] = field
	return v
}

// Sensitive returns the value marked as secret. Records show that it changes, and nothing else about it.
func (v Value) Sensitive() Value {
	v.sensitive = true
	return v
}

// Known reports whether no part of the value is unknown.
func (v Value) Known() bool { return !v.contains(func(part Value) bool { return part.unknown }) }

func (v Value) null() bool { return v.objectOrNull() && v.fields == nil && !v.sensitive }

func (v Value) objectOrNull() bool { return v.scalar == nil && v.items == nil && !v.unknown }

// block reports whether the value is a list of exactly one non-empty object, which is how Terraform represents a nested block.
func (v Value) block() bool { return len(v.items) == 1 && len(v.items[0].fields) > 0 }

// at returns the part of the value at an attribute's path, or null. In a list, a token is "0" for a nested block or a key of byName.
func (v Value) at(path string) Value {
	keys, _ := document.ParsePointer(path) // diff builds valid pointers
	for _, key := range keys {
		switch {
		case v.items == nil:
			v = v.fields[key]
		case key == "0" && v.block():
			v = v.items[0]
		default:
			v = v.byName()[key]
		}
	}
	return v
}

// lacks reports whether the part at a path is null. It returns false for a malformed path, which may come from a record.
func (v Value) lacks(path string) bool {
	_, err := document.ParsePointer(path)
	return err == nil && v.at(path).null()
}

// contains reports whether the value or any part of it matches.
func (v Value) contains(matches func(Value) bool) bool {
	for _, field := range v.fields {
		if field.contains(matches) {
			return true
		}
	}
	return matches(v) || slices.ContainsFunc(v.items, func(item Value) bool { return item.contains(matches) })
}

// secret reports whether the value itself, not one of its parts, is marked as sensitive or contains a known secret.
func (v Value) secret(redact Redactor) bool {
	for key := range v.fields {
		if redact(key) != key {
			return true
		}
	}
	return v.sensitive || (v.scalar != nil && redact(v.scalar.Text) != v.scalar.Text)
}

// equal reports whether two values are known to be the same.
func equal(a, b Value) bool { return a.Known() && b.Known() && document.Equal(a.node(), b.node()) }

// node returns the value as a document, without redaction and with null for its unknown parts.
func (v Value) node() *document.Node {
	switch {
	case v.scalar != nil:
		return v.scalar
	case v.fields != nil:
		n := document.NewMap()
		for _, key := range slices.Sorted(maps.Keys(v.fields)) {
			n.Add(document.NewField(key, v.fields[key].node()))
		}
		return n
	case v.items != nil:
		n := document.NewList()
		for _, item := range v.items {
			n.Append(item.node())
		}
		return n
	}
	return document.NewNull()
}
