package document

import (
	"iter"
	"slices"
	"strconv"
)

// Contains reports whether n or any value below it matches. It visits them in document order, and stops at the first match.
func (n *Node) Contains(match func(*Node) bool) bool {
	if n == nil {
		return false
	}
	return match(n) ||
		slices.ContainsFunc(n.Items(), func(item *Node) bool { return item.Contains(match) }) ||
		slices.ContainsFunc(n.Fields(), func(f Field) bool { return f.Value.Contains(match) })
}

// Values yields n and all values below it, in document order.
func (n *Node) Values() iter.Seq[*Node] {
	return func(yield func(*Node) bool) { n.Contains(func(value *Node) bool { return !yield(value) }) }
}

// Texts returns the non-empty strings at any depth.
func (n *Node) Texts() (texts []string) {
	for value := range n.Values() {
		if text := value.Str(); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// Find returns the JSON Pointers of the outermost values that match.
func (n *Node) Find(match func(*Node) bool) (pointers []string) {
	if n != nil && match(n) {
		return []string{""}
	}
	for i, item := range n.Items() {
		for _, below := range item.Find(match) {
			pointers = append(pointers, "/"+strconv.Itoa(i)+below)
		}
	}
	for _, f := range n.Fields() {
		for _, below := range f.Value.Find(match) {
			pointers = append(pointers, "/"+PointerToken(f.Key)+below)
		}
	}
	return pointers
}

// Keys returns the keys of a mapping in document order. Any other node has none.
func (n *Node) Keys() (keys []string) {
	for _, f := range n.Fields() {
		keys = append(keys, f.Key)
	}
	return keys
}

// ChangedKeys returns the keys whose values differ between two mappings, sorted.
func ChangedKeys(a, b *Node) (keys []string) {
	for _, f := range slices.Concat(a.Fields(), b.Fields()) {
		if !Equal(a.Get(f.Key), b.Get(f.Key)) {
			keys = append(keys, f.Key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}
