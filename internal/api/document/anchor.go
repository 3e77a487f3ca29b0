package document

import "fmt"

// Share returns a copy of n in which every list and mapping knows that it is one object: wherever such a node stands more than once
// in a tree that is written as YAML, the first is written with an anchor and the others as aliases (chapter A 4). A copy of a
// shared node that is changed with With or Without is an object of its own.
func (n *Node) Share() *Node {
	if n == nil || n.Kind != List && n.Kind != Map {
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

// Unshared returns the list or mapping n as an object of its own; what is in it stays what it is.
func (n *Node) Unshared() *Node {
	if n == nil || n.object() == nil {
		return n
	}
	return n.with(parts{items: n.Items(), fields: n.Fields()})
}

// anchors number the objects that stand more than once below one node. An object gets its number when it is met for the second time,
// in document order; what is in it is not looked into again.
type anchors struct {
	ids  map[*Node]int // 0: met once
	next int
	// written are the objects whose anchor stands already.
	written map[*Node]bool
}

func findAnchors(n *Node) *anchors {
	a := &anchors{ids: map[*Node]int{}, written: map[*Node]bool{}}
	a.visit(n)
	return a
}

// Shares tells whether there is a list or mapping in n that knows that it is one object, see Share.
func (n *Node) Shares() bool {
	if n == nil {
		return false
	}
	if n.object() != nil {
		return true
	}
	for _, item := range n.Items() {
		if item.Shares() {
			return true
		}
	}
	for i := range n.Fields() {
		if n.Fields()[i].Value.Shares() {
			return true
		}
	}
	return false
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

// of returns what to write for a node: the anchor that comes before it, or the alias in its place; "" when it has neither.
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
