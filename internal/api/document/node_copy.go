package document

import (
	"slices"
	"strings"
)

// With returns a copy of the mapping n in which key has the given value. An existing key keeps its position, and a new one is
// appended.
func (n *Node) With(key string, value *Node) *Node {
	fields := make([]Field, len(n.Fields()), len(n.Fields())+1)
	copy(fields, n.Fields())
	if i := slices.IndexFunc(fields, func(f Field) bool { return f.Key == key }); i >= 0 {
		fields[i].Value = value
	} else {
		fields = append(fields, NewField(key, value))
	}
	return n.with(parts{fields: fields})
}

// Without returns a copy of the mapping n without the field key.
func (n *Node) Without(key string) *Node {
	fields := slices.DeleteFunc(slices.Clone(n.Fields()), func(f Field) bool { return f.Key == key })
	return n.with(parts{fields: fields})
}

// WithFields returns a copy of the mapping n with other fields.
func (n *Node) WithFields(fields []Field) *Node { return n.with(parts{fields: fields}) }

// Rewritten returns a copy of a list or mapping in which each child is replaced by the result of change. It returns n itself if no
// child changes.
func (n *Node) Rewritten(change func(i int, child *Node) (*Node, error)) (*Node, error) {
	if n == nil {
		return nil, nil
	}
	out := n
	for i, item := range n.Items() {
		next, err := change(i, item)
		if err != nil {
			return nil, err
		}
		if next != item {
			if out == n {
				out = n.with(parts{items: slices.Clone(n.Items()), object: n.object()})
			}
			out.Items()[i] = next
		}
	}
	for i := range n.Fields() {
		next, err := change(i, n.Fields()[i].Value)
		if err != nil {
			return nil, err
		}
		if next != n.Fields()[i].Value {
			if out == n {
				out = n.with(parts{fields: slices.Clone(n.Fields()), object: n.object()})
			}
			out.Fields()[i].Value = next
		}
	}
	return out, nil
}

// Mapped is Rewritten for a change that cannot fail.
func (n *Node) Mapped(change func(child *Node) *Node) *Node {
	out, _ := n.Rewritten(func(_ int, child *Node) (*Node, error) { return change(child), nil }) // never fails
	return out
}

// Compact returns a deep copy that shares neither memory nor YAML anchors with n. It returns nil for nil.
func (n *Node) Compact() *Node {
	if n == nil {
		return nil
	}
	c := *n
	c.Text = strings.Clone(n.Text)
	if n.parts == nil {
		return &c
	}
	c.parts = &parts{float: n.parts.float}
	for _, item := range n.Items() {
		c.Append(item.Compact())
	}
	for _, f := range n.Fields() {
		c.Add(Field{strings.Clone(f.Key), f.Value.Compact(), f.Line, f.Column})
	}
	return &c
}

// clone returns a deep copy of n. Unlike Compact, it keeps the source text of scalars.
func (n *Node) clone() *Node {
	c := *n
	if n.parts == nil {
		return &c
	}
	p := *n.parts
	p.items = slices.Clone(p.items)
	p.fields = slices.Clone(p.fields)
	for i := range p.items {
		p.items[i] = p.items[i].clone()
	}
	for i := range p.fields {
		p.fields[i].Value = p.fields[i].Value.clone()
	}
	c.parts = &p
	return &c
}

// PlacedAt returns a copy of n in which all values and keys have one position.
func (n *Node) PlacedAt(line, column int32) *Node {
	c := *n
	c.Line, c.Column = line, column
	if n.parts == nil {
		return &c
	}
	p := *n.parts
	p.items = slices.Clone(p.items)
	p.fields = slices.Clone(p.fields)
	for i := range p.items {
		p.items[i] = p.items[i].PlacedAt(line, column)
	}
	for i := range p.fields {
		p.fields[i] = Field{p.fields[i].Key, p.fields[i].Value.PlacedAt(line, column), line, column}
	}
	c.parts = &p
	return &c
}
