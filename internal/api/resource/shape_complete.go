package resource

import (
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// complete returns the normal form of a checked node: fields in declared order, with defaults and nulls. A node that is already normal is
// returned as it is, and nil counts as null.
func complete(s *shape, n *document.Node) *document.Node {
	done, _ := completion{}.node(s, n)
	return done
}

// A completion is one run of complete.
type completion struct {
	// reference, if set, rewrites a template or, with typed, an expression in a typed position.
	reference func(n *document.Node, typed bool) (*document.Node, error)
}

func (c completion) node(s *shape, n *document.Node) (*document.Node, error) {
	if n.IsNull() {
		if n == nil {
			n = document.NewNull()
		}
		return n, nil
	}
	if s.original != nil && checkShape("", "", s.original, n) == nil {
		s = s.original
	}
	switch s.kind {
	case objectShape, tableShape, listShape:
		n = n.Unshared() // typed parts are copied when they are written
	}
	switch s.kind {
	case objectShape:
		return c.object(s, n)
	case tableShape:
		return n.Rewritten(func(_ int, v *document.Node) (*document.Node, error) { return c.node(s.elem, v) })
	case bindingsShape:
		return n.Rewritten(func(_ int, v *document.Node) (*document.Node, error) { return c.rewrite(v, false) })
	case templateShape:
		return c.rewrite(n, false)
	case listShape:
		return n.Rewritten(func(_ int, item *document.Node) (*document.Node, error) { return c.node(s.elem, item) })
	case integerShape:
		if n.Kind == document.Float {
			whole := &document.Node{Kind: document.Int, Text: strconv.FormatFloat(n.Float(), 'f', 0, 64), Line: n.Line, Column: n.Column}
			if whole.Text == "-0" {
				whole.Text = "0"
			}
			return whole, nil
		}
	case typedShape:
		if hasReferenceKey(n) {
			return c.rewrite(n, true)
		}
		return c.node(s.elem, n)
	case unionShape:
		if v := s.choose(n); v != nil {
			return c.node(v, n)
		}
	}
	return n, nil
}

func (c completion) rewrite(n *document.Node, typed bool) (*document.Node, error) {
	if c.reference == nil {
		return n, nil
	}
	return c.reference(n, typed)
}

func (c completion) object(s *shape, n *document.Node) (*document.Node, error) {
	same := 0 // the number of leading fields that are unchanged
	var out []document.Field
	differ := func() {
		if out == nil {
			out = append(make([]document.Field, 0, len(s.fields)), n.Fields()[:same]...)
		}
	}
	for i := range s.fields {
		f := &s.fields[i]
		have := n.Field(f.name)
		switch {
		case f.presence == dropped, have != nil && f.presence == omitted && have.Value.IsNull():
			if have != nil {
				differ()
			}
			continue
		case have == nil && f.presence == omitted:
			continue
		case have == nil:
			differ()
			value := f.fallback
			if value == nil {
				value = document.NewNull()
			}
			out = append(out, document.NewField(f.name, value))
			continue
		}
		value, err := c.node(f.shape, have.Value)
		if err != nil {
			return nil, err
		}
		if out == nil && value == have.Value && n.Fields()[same].Key == f.name {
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
