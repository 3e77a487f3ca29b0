package shape

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Place is the mapping in which a misplaced field belongs. Errors use it to suggest where to move the field.
type Place struct {
	// Path holds the keys of the object, from the root of the document.
	Path  []string
	Field *Field
}

// Remedy returns the advice to move the field to this place.
func (p Place) Remedy() string {
	if len(p.Path) == 0 {
		return "move it to the top level of the document"
	}
	return "move it under " + strings.Join(p.Path, ".")
}

// PlaceOf finds the mapping that declares the misplaced field f, in the document n of shape s. For example, a changeGate at the top level
// of an Environment belongs in spec.
//
// The search is breadth-first, so outer mappings win. It enters neither lists nor mappings with free keys. It skips a mapping that
// already sets the field, unless f has further keys or items.
func PlaceOf(s *Shape, n *document.Node, f *document.Field) (Place, bool) {
	return object{shape: s, node: n}.placeOf(f)
}

// An object is a mapping with declared fields. Its node is nil if the document omits it.
type object struct {
	shape *Shape
	node  *document.Node
	path  []string
}

func (o object) placeOf(f *document.Field) (Place, bool) {
	for queue := []object{o}; len(queue) > 0; queue = queue[1:] {
		next := queue[0]
		if declared := next.shape.Field(f.Key); declared != nil && !includes(next.node.Get(f.Key), f.Value) {
			return Place{Path: next.path, Field: declared}, true
		}
		queue = append(queue, next.children()...)
	}
	return Place{}, false
}

// children returns the objects that the fields of an object declare.
func (o object) children() []object {
	var children []object
	for _, f := range o.shape.Fields {
		s := f.Shape
		n := o.node.Get(f.Name)
		switch {
		case s.Kind == UnionKind:
			s = s.Choose(n)
		case s.Kind == TypedKind && !HasReferenceKey(n):
			s = s.Elem
		case s.SpecOf != nil:
			s = s.SpecOf(o.node.Get("kind").Str())
		}
		if s != nil && s.Kind == ObjectKind {
			children = append(children, object{shape: s, node: n, path: append(slices.Clone(o.path), f.Name)})
		}
	}
	return children
}

// includes reports whether existing is not null and has all keys or items of other, which makes other redundant.
func includes(existing, other *document.Node) bool {
	if existing.IsNull() {
		return false
	}
	lacksKey := slices.ContainsFunc(other.Fields(), func(f document.Field) bool { return !existing.Has(f.Key) })
	lacksItem := slices.ContainsFunc(other.Items(), func(item *document.Node) bool {
		return !slices.ContainsFunc(existing.Items(), func(own *document.Node) bool { return document.Equal(own, item) })
	})
	return !lacksKey && !lacksItem
}

// placeOf finds the place of an unknown field, starting with the nearest enclosing object.
func (c *Checker) placeOf(f *document.Field) (Place, bool) {
	for _, e := range slices.Backward(c.enclosing) {
		if place, found := (object{shape: e.shape, node: e.node, path: slices.Clone(c.Path[:e.depth])}).placeOf(f); found {
			return place, true
		}
	}
	return Place{}, false
}

// An enclosingObject is a mapping that a Checker has entered and not yet left. Its path is Checker.Path[:depth].
type enclosingObject struct {
	shape *Shape
	node  *document.Node
	depth int
}
