package document

import "fmt"

// Share returns a copy of n in which each list and mapping has an identity. If a value with an identity occurs several times in a YAML
// document, it is written once with an anchor (&id001) and then as aliases (*id001). The Python implementation does that for values that
// a Unit reads twice from its Environment, and our bytes have to match (docs/spec/documents.md).
//
// The copies that With and Without return have no identity.
func (n *Node) Share() *Node {
	if n == nil || (n.Kind != List && n.Kind != Map) {
		return n
	}
	c := n.with(parts{})
	c.parts.object = c
	for _, item := range n.Items() {
		c.Append(item.Share())
	}
	for _, f := range n.Fields() {
		f.Value = f.Value.Share()
		c.Add(f)
	}
	return c
}

// Unshared returns n without the identity that Share gave it. Its children keep theirs.
func (n *Node) Unshared() *Node {
	if n == nil || n.object() == nil {
		return n
	}
	return n.with(parts{items: n.Items(), fields: n.Fields()})
}

// anchors decides which values of a document are written with a YAML anchor: those whose identity (see Share) occurs more than once. They
// are numbered from 1, in the order of their second occurrence.
type anchors struct {
	ids  map[*Node]int // the number of the anchor by identity, or 0 if the value occurs only once
	next int           // the highest number so far
	// written are the nodes whose anchor has been emitted.
	written map[*Node]bool
}

func findAnchors(n *Node) *anchors {
	a := &anchors{ids: map[*Node]int{}, written: map[*Node]bool{}}
	a.visit(n)
	return a
}

func (a *anchors) visit(n *Node) {
	if n == nil {
		return
	}
	if object := n.object(); object != nil {
		if id, met := a.ids[object]; met {
			if id == 0 {
				a.next++
				a.ids[object] = a.next
			}
			return
		}
		a.ids[object] = 0
	}
	for _, item := range n.Items() {
		a.visit(item)
	}
	for i := range n.Fields() {
		a.visit(n.Fields()[i].Value)
	}
}

// of returns the anchor to write before n, or the alias to write instead of it, or neither.
func (a *anchors) of(n *Node) (anchor, alias string) {
	if n == nil || n.object() == nil || a.ids[n.object()] == 0 {
		return "", ""
	}
	name := fmt.Sprintf("id%03d", a.ids[n.object()])
	if a.written[n.object()] {
		return "", "*" + name
	}
	a.written[n.object()] = true
	return "&" + name, ""
}
