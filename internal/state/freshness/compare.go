package freshness

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// describeChange names the changed parts of an input that occur among a consumer's values. It returns "" if there are none.
func (in input) describeChange(before *document.Node, values []*document.Node) string {
	if before == nil {
		return in.producer + " has run again, and its earlier result is not available for comparison"
	}
	parts := changedParts("", before, in.current, values)
	if len(parts) == 0 {
		return ""
	}
	return in.producer + " has changed " + wording.Some(parts, 3)
}

// changedParts returns the pointers of the innermost parts of before that differ in now and occur among the values. A literal
// that happens to equal such a part counts too, so a consumer can be reported needlessly, but is never missed.
func changedParts(pointer string, before, now *document.Node, values []*document.Node) (parts []string) {
	if now != nil && document.Equal(before, now) {
		return nil
	}
	descend := func(token string, child *document.Node) {
		var next *document.Node
		if now != nil {
			next, _ = now.At("/" + token) // nil for a part that is gone
		}
		parts = append(parts, changedParts(pointer+"/"+token, child, next, values)...)
	}
	for _, f := range before.Fields() {
		descend(document.PointerToken(f.Key), f.Value)
	}
	for i, item := range before.Items() {
		descend(strconv.Itoa(i), item)
	}
	switch {
	case len(parts) > 0 || !contains(values, before):
		return parts
	case observed.IsImagePin(before.Str()) && observed.IsImagePin(now.Str()):
		return []string{pointer + " from " + before.Str() + " to " + now.Str()}
	}
	return []string{cmp.Or(pointer, "its result")}
}

// contains reports whether a value occurs at any depth.
func contains(values []*document.Node, want *document.Node) bool {
	return slices.ContainsFunc(values, func(n *document.Node) bool {
		return document.Equal(n, want) || contains(n.Items(), want) ||
			slices.ContainsFunc(n.Fields(), func(f document.Field) bool { return contains([]*document.Node{f.Value}, want) })
	})
}

// Follows reports whether now differs from before only by values that occur in the results of producers.
func Follows(before, now *document.Node, results []*document.Node) bool {
	if document.Equal(before, now) || contains(results, now) {
		return true
	}
	return len(now.Fields())+len(now.Items()) > 0 &&
		slices.EqualFunc(before.Items(), now.Items(), func(a, b *document.Node) bool { return Follows(a, b, results) }) &&
		slices.EqualFunc(before.Fields(), now.Fields(), func(a, b document.Field) bool { return a.Key == b.Key && Follows(a.Value, b.Value, results) })
}
