package shape

import (
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// Complete returns the normal form of a checked node: fields in declared order, with defaults and nulls. A node that is already normal is
// returned as it is, and nil counts as null.
func Complete(s *Shape, n *document.Node) *document.Node {
	done, _ := completion{}.node(s, n)
	return done
}

// Normalize is Complete with a hook that rewrites each template or, with typed, each expression in a typed position.
func Normalize(s *Shape, n *document.Node, reference func(n *document.Node, typed bool) (*document.Node, error)) (*document.Node, error) {
	return completion{rewriter: reference}.node(s, n)
}

// A completion is one run of complete.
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
	if s.Original != nil && Check("", "", s.Original, n) == nil {
		s = s.Original
	}
	switch s.Kind {
	case ObjectKind, TableKind, ListKind:
		n = n.Unshared() // typed parts are copied when they are written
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

func (c completion) object(s *Shape, n *document.Node) (*document.Node, error) {
	same := 0 // the number of leading fields that are unchanged
	var out []document.Field
	differ := func() {
		if out == nil {
			out = append(make([]document.Field, 0, len(s.Fields)), n.Fields()[:same]...)
		}
	}
	for i := range s.Fields {
		f := &s.Fields[i]
		have := n.Field(f.Name)
		switch {
		case f.Presence == IsDropped, have != nil && f.Presence == IsOmitted && have.Value.IsNull():
			if have != nil {
				differ()
			}
			continue
		case have == nil && f.Presence == IsOmitted:
			continue
		case have == nil:
			differ()
			value := f.Fallback
			if value == nil {
				value = document.NewNull()
			}
			out = append(out, document.NewField(f.Name, value))
			continue
		}
		value, err := c.node(f.Shape, have.Value)
		if err != nil {
			return nil, err
		}
		if out == nil && value == have.Value && n.Fields()[same].Key == f.Name {
			same++
			continue
		}
		differ()
		done := *have
		done.Value = value
		out = append(out, done)
	}
	if out == nil && same == len(n.Fields()) {
		return n, nil
	}
	differ()
	return n.WithFields(out), nil
}
