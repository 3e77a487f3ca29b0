package shape

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// This file checks values that may hold references (docs/spec/units.md).

// ReferenceKeys are the keys that make a mapping a reference expression.
var ReferenceKeys = []string{"fromReceipt", "fromArtifact", "fromPromotion", "fromEnvironment", "fromParameter"}

// IsReferenceKey reports whether a mapping with this key is meant as a reference expression.
func IsReferenceKey(key string) bool {
	return strings.HasPrefix(key, "from") && slices.Contains(ReferenceKeys, key)
}

// HasReferenceKey reports whether the node is meant as a reference expression.
func HasReferenceKey(n *document.Node) bool {
	return slices.ContainsFunc(n.Fields(), func(f document.Field) bool { return IsReferenceKey(f.Key) })
}

// HasReferences reports whether the node contains a reference.
func HasReferences(n *document.Node) bool { return n.Contains(HasReferenceKey) }

// Template returns the shape of a free-form value that may contain references. s must be the shape of a reference. Its dryFallback is
// such a value, so Template takes the shape from there.
func (s *Shape) Template() *Shape {
	return s.Variants[0].Shape.Fields[0].Shape.Field("dryFallback").Shape
}

// templated checks a free-form value and the references in it.
func (c *Checker) templated(s *Shape, n *document.Node) {
	switch {
	case HasReferenceKey(n):
		c.reference(s.Reference, n)
	case misspeltReference(n) != "":
		f := &n.Fields()[0]
		c.In(f.Key)
		c.Add(f.Line, f.Column, "unknown reference "+Quote(f.Key), wording.Suggestion(misspeltReference(n)))
		c.Out()
	case n.Kind == document.Map:
		for _, f := range n.Fields() {
			c.In(f.Key)
			c.Check(s, f.Value)
			c.Out()
		}
	case n.Kind == document.List:
		for i, item := range n.Items() {
			c.In(strconv.Itoa(i))
			c.Check(s, item)
			c.Out()
		}
	}
}

// bindings checks a mapping whose values may contain references, but which must not be a reference itself.
func (c *Checker) bindings(s *Shape, n *document.Node) {
	if !c.want(s, n, n.Kind == document.Map) {
		return
	}
	if HasReferenceKey(n) {
		c.AddError(n, "cannot itself be a reference", "make it a mapping and put references in its values")
		return
	}
	c.templated(s.Reference.Template(), n)
}

// misspeltReference returns the reference key that a mapping probably misspells, or "". Without this check, a misspelt reference would
// be deployed as plain data.
func misspeltReference(n *document.Node) string {
	if len(n.Fields()) != 1 {
		return ""
	}
	if value := n.Fields()[0].Value; value == nil || value.Kind != document.Map {
		return ""
	}
	key := n.Fields()[0].Key
	if len(key) < len("from") || !strings.EqualFold(key[:1], "f") {
		return ""
	}
	return wording.Nearest(key, ReferenceKeys)
}

func (c *Checker) reference(s *Shape, n *document.Node) {
	var keys []string
	for _, f := range n.Fields() {
		if IsReferenceKey(f.Key) {
			keys = append(keys, f.Key)
		}
	}
	if len(keys) > 1 {
		c.AddError(n, "exactly one reference is allowed here, not "+wording.All(keys), "keep one of them")
		return
	}
	if s.Choose(n) == nil && n.Has("fromParameter") {
		c.AddError(n, "fromParameter is only for StackTemplates", "write the value itself")
		return
	}
	c.Check(s, n)
}

// resolved checks that a value of a desired document has no unresolved fromReceipt, fromArtifact or fromPromotion. The key
// fromEnvironment is allowed there (docs/spec/units.md).
func (c *Checker) resolved(n *document.Node) {
	switch n.Kind {
	case document.Map:
		for i := range n.Fields() {
			f := &n.Fields()[i]
			c.In(f.Key)
			switch f.Key {
			case "fromReceipt", "fromArtifact", "fromPromotion":
				c.Add(f.Line, f.Column, fmt.Sprintf("a desired document must not hold the key %q", f.Key), "")
			}
			c.resolved(f.Value)
			c.Out()
		}
	case document.List:
		for i, item := range n.Items() {
			c.In(strconv.Itoa(i))
			c.resolved(item)
			c.Out()
		}
	}
}
