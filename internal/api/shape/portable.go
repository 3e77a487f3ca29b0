package shape

import (
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// Portable adds an error for each setting in n that the Python implementation does not support. It tolerates nodes that do not fit the
// shape, because a template may have a parameter anywhere.
func (c *Checker) Portable(s *Shape, n *document.Node) {
	if s == nil || n.IsNull() {
		return
	}
	if s.Original != nil {
		// A value with parameters cannot be checked against the narrower shape, because its content is not known yet.
		hasParameters := n.Contains(func(v *document.Node) bool { return v.Has("fromParameter") })
		if hasParameters || c.fitsOriginal(s, n) {
			// The references in the value may still use fields that the Python implementation lacks. Look for them with the wide shape.
			c.Portable(Widened(nil, s), n)
		}
		return
	}
	if s.Reference != nil && HasReferenceKey(n) {
		s = s.Reference
	}
	switch s.Kind {
	case BindingsKind, TemplateKind: // free-form values: only the references among their children can be unportable
		if n.Kind == document.List {
			c.Portable(List(s), n)
		} else if !s.AnyKind {
			c.Portable(Table("", nil, s), n)
		}
	case UnionKind:
		c.Portable(s.Choose(n), n)
	case TypedKind:
		c.Portable(s.Elem, n)
	case ListKind:
		for i, item := range n.Items() {
			c.In(strconv.Itoa(i))
			c.Portable(s.Elem, item)
			c.Out()
		}
	case ObjectKind, TableKind:
		for _, f := range n.Fields() {
			c.In(f.Key)
			switch declared := s.Field(f.Key); {
			case declared == nil:
				c.Portable(s.Elem, f.Value)
			case declared.Added:
				c.Add(f.Line, f.Column, "not portable: the Python implementation does not support this setting",
					"remove it, or validate without --portable")
			default:
				c.Portable(declared.Shape, f.Value)
			}
			c.Out()
		}
	}
}

// fitsOriginal reports whether n fits the narrower shape of the Python implementation, and adds an error for each violation.
func (c *Checker) fitsOriginal(s *Shape, n *document.Node) bool {
	before := len(c.errs)
	c.Check(s.Original, n)
	for _, e := range c.errs[before:] {
		e.Message = "not portable: for the Python implementation, " + e.Message
		e.Fix = "change it, or validate without --portable"
	}
	return len(c.errs) == before
}
