package document

import (
	"strconv"
	"strings"
)

// A trail is the path from the root of a document to the current value.
type trail []trailStep

// A trailStep is a list index, or a mapping key if index is -1.
type trailStep struct {
	key   string
	index int
}

func (t *trail) pushKey(key string)  { *t = append(*t, trailStep{key: key, index: -1}) }
func (t *trail) pushIndex(index int) { *t = append(*t, trailStep{index: index}) }
func (t *trail) pop()                { *t = (*t)[:len(*t)-1] }

// pointer returns the JSON Pointer of the trail.
func (t trail) pointer() string {
	var b strings.Builder
	for _, step := range t {
		b.WriteByte('/')
		if step.index >= 0 {
			b.WriteString(strconv.Itoa(step.index))
		} else {
			b.WriteString(PointerToken(step.key))
		}
	}
	return b.String()
}

// walk visits n and every value in it.
func (t *trail) walk(n *Node, visit func(trail, *Node)) {
	if n == nil {
		return
	}
	visit(*t, n)
	for i, item := range n.Items() {
		t.pushIndex(i)
		t.walk(item, visit)
		t.pop()
	}
	for _, f := range n.Fields() {
		t.pushKey(f.Key)
		t.walk(f.Value, visit)
		t.pop()
	}
}
