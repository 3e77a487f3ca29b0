package shape

import (
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// Complete returns the normal form of a checked node: fields in declared order, with defaults and nulls. A node that is already normal is
// returned as it is, and nil counts as null.
func Complete(s *Shape, n *document.Node) *document.Node {
	done, _ := completion{}.node(s, n) // only a rewriter can fail
	return done
}

// Normalize is like Complete, but also replaces each value that may contain references with the result of the function reference.
// typed is set if the value is a reference in place of a field with a declared type (see OrReference).
func Normalize(s *Shape, n *document.Node, reference func(n *document.Node, typed bool) (*document.Node, error)) (*document.Node, error) {
	return completion{rewriter: reference}.node(s, n)
}

// A completion computes normal forms for Complete and Normalize.
type completion struct {
	// rewriter is the hook of Normalize, or nil.
	rewriter func(n *document.Node, typed bool) (*document.Node, error)
}

func (c completion) node(s *Shape, n *document.Node) (*document.Node, error) {
	if n.IsNull() {
		if n == nil {
			n = document.NewNull()
		}
		return n, nil
	}
	// A value that the Python implementation accepts keeps the normal form that it has there; see Widened.
	if s.Original != nil && Check("", "", s.Original, n) == nil {
		s = s.Original
	}
	switch s.Kind {
	case ObjectKind, TableKind, ListKind:
		n = n.Unshared() // values with a declared shape are written in full, never as YAML aliases
	}
	switch s.Kind {
	case ObjectKind:
		return c.object(s, n)
	case TableKind:
		return n.Rewritten(func(_ int, v *document.Node) (*document.Node, error) { return c.node(s.Elem, v) })
	case BindingsKind:
		return n.Rewritten(func(_ int, v *document.Node) (*document.Node, error) { return c.rewrite(v, false) })
	case TemplateKind:
		return c.rewrite(n, false)
	case ListKind:
		return n.Rewritten(func(_ int, item *document.Node) (*document.Node, error) { return c.node(s.Elem, item) })
	case IntegerKind:
		if n.Kind == document.Float {
			whole := &document.Node{Kind: document.Int, Text: strconv.FormatFloat(n.Float(), 'f', 0, 64), Line: n.Line, Column: n.Column}
			if whole.Text == "-0" {
				whole.Text = "0"
			}
			return whole, nil
		}
	case TypedKind:
		if HasReferenceKey(n) {
			return c.rewrite(n, true)
		}
		return c.node(s.Elem, n)
	case UnionKind:
		if v := s.Choose(n); v != nil {
			return c.node(v, n)
		}
	}
	return n, nil
}

func (c completion) rewrite(n *document.Node, typed bool) (*document.Node, error) {
	if c.rewriter == nil {
		return n, nil
	}
	return c.rewriter(n, typed)
}

// object returns the normal form of a mapping with declared fields. It copies the fields only once one of them differs, so that a
// mapping in normal form is returned as it is.
func (c completion) object(s *Shape, n *document.Node) (*document.Node, error) {
	same := 0                // the number of leading fields that are unchanged
	var out []document.Field // the copy; nil until the first difference
	startCopy := func() {
		if out == nil {
			out = append(make([]document.Field, 0, len(s.Fields)), n.Fields()[:same]...)
		}
	}
	for i := range s.Fields {
		f := &s.Fields[i]
		present := n.Field(f.Name)
		if isLeftOut(f, present) {
			if present != nil {
				startCopy()
			}
			continue
		}
		if present == nil {
			startCopy()
			value := f.Fallback
			if value == nil {
				value = document.NewNull()
			}
			out = append(out, document.NewField(f.Name, value))
			continue
		}
		value, err := c.node(f.Shape, present.Value)
		if err != nil {
			return nil, err
		}
		stillUnchanged := out == nil && value == present.Value && n.Fields()[same].Key == f.Name
		if stillUnchanged {
			same++
			continue
		}
		startCopy()
		done := *present
		done.Value = value
		out = append(out, done)
	}
	if out == nil && same == len(n.Fields()) {
		return n, nil
	}
	startCopy()
	return n.WithFields(out), nil
}

// isLeftOut reports whether the normal form omits a declared field. present is that field in the document, or nil.
func isLeftOut(declared *Field, present *document.Field) bool {
	unset := present == nil || present.Value.IsNull()
	return declared.Presence == IsDropped || (declared.Presence == IsOmitted && unset)
}
