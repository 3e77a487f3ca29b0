// Package document reads and writes YAML and JSON as ordered trees (docs/spec/documents.md).
//
// Key order determines the written bytes, and therefore blob IDs. Source positions locate errors. The package knows nothing
// about resource kinds.
package document

import (
	"math"
	"slices"
	"strconv"
)

// Kind is the JSON type of a Node. Int and Float are distinct because 1 and 1.0 have different canonical forms.
type Kind uint8

// The kinds of a Node.
const (
	Null Kind = iota
	Bool
	Int
	Float
	String
	List
	Map
)

// String names the kind as an error message would.
func (k Kind) String() string {
	return [...]string{"null", "boolean", "integer", "number", "string", "list", "mapping"}[k]
}

// WithArticle is like String, with the indefinite article for all kinds but null.
func (k Kind) WithArticle() string {
	switch k {
	case Null:
		return k.String()
	case Int:
		return "an " + k.String()
	}
	return "a " + k.String()
}

// A Node is a JSON value with key order and source position. It is built with Append and Add, and immutable afterwards: other
// methods return copies that share the unchanged parts.
type Node struct {
	// Text is the text of a String node, or the decimal digits of an Int node (optional "-", no leading zeros, any size).
	Text string
	// parts is nil for most scalars, which keeps them small.
	parts *parts
	// Line and Column are the 1-based position of the value's first character, 0 when it was not read from text.
	Line, Column int32
	Kind         Kind
	// Bool is the value of a Bool node.
	Bool bool
}

// parts holds the fields of a Node that most scalars do not need.
type parts struct {
	items  []*Node
	fields []Field
	float  float64
	// written is the source text of an ambiguous scalar, or nil; see Surprises and AsWritten.
	written *written
	// object is the node's identity, or nil; see Share.
	object *Node
}

// Items returns the elements of a List node.
func (n *Node) Items() []*Node {
	if n == nil || n.parts == nil {
		return nil
	}
	return n.parts.items
}

// Fields returns the fields of a Map node in document order. Keys are unique.
func (n *Node) Fields() []Field {
	if n == nil || n.parts == nil {
		return nil
	}
	return n.parts.fields
}

// Float returns the value of a Float node.
func (n *Node) Float() float64 {
	if n.parts == nil {
		return 0
	}
	return n.parts.float
}

// Append adds items to a list under construction.
func (n *Node) Append(items ...*Node) {
	p := n.own()
	p.items = append(p.items, items...)
}

// Add adds fields with new keys to a mapping under construction.
func (n *Node) Add(fields ...Field) {
	p := n.own()
	p.fields = append(p.fields, fields...)
}

// own returns n.parts, allocating it if necessary.
func (n *Node) own() *parts {
	if n.parts == nil {
		n.parts = &parts{}
	}
	return n.parts
}

// with returns a copy of n with other parts.
func (n *Node) with(p parts) *Node {
	c := *n
	c.parts = &p
	return &c
}

// object returns the identity that Share gave n, or nil.
func (n *Node) object() *Node {
	if n.parts == nil {
		return nil
	}
	return n.parts.object
}

// A Field is one entry of a mapping.
type Field struct {
	Key   string
	Value *Node
	// Line and Column are the 1-based position of the key, 0 when it was not read from text.
	Line, Column int32
}

// NewNull returns a null node.
func NewNull() *Node { return &Node{Kind: Null} }

// NewBool returns a boolean node.
func NewBool(b bool) *Node { return &Node{Kind: Bool, Bool: b} }

// NewInt returns an integer node.
func NewInt(i int64) *Node { return &Node{Kind: Int, Text: strconv.FormatInt(i, 10)} }

// NewFloat returns a float node; it stays a float in every written form, even for 1.0.
func NewFloat(f float64) *Node { return &Node{Kind: Float, parts: &parts{float: f}} }

// NewString returns a string node.
func NewString(s string) *Node { return &Node{Kind: String, Text: s} }

// TextOrNull returns a string node, or a null for "".
func TextOrNull(s string) *Node {
	if s == "" {
		return NewNull()
	}
	return NewString(s)
}

// NewList returns a list node.
func NewList(items ...*Node) *Node { return &Node{Kind: List, parts: &parts{items: items}} }

// NewStrings returns a list of strings.
func NewStrings(items []string) *Node {
	n := NewList()
	for _, s := range items {
		n.Append(NewString(s))
	}
	return n
}

// NewMap returns a mapping with the given fields in that order.
func NewMap(fields ...Field) *Node { return &Node{Kind: Map, parts: &parts{fields: fields}} }

// NewField returns a field without a position.
func NewField(key string, value *Node) Field { return Field{Key: key, Value: value} }

// Position returns Line and Column, or 0, 0 for nil.
func (n *Node) Position() (line, column int32) {
	if n == nil {
		return 0, 0
	}
	return n.Line, n.Column
}

// IsNull reports whether n is absent (nil) or null.
func (n *Node) IsNull() bool { return n == nil || n.Kind == Null }

// Get returns the value of a key, or nil if n is not a mapping or lacks the key.
func (n *Node) Get(key string) *Node {
	if f := n.Field(key); f != nil {
		return f.Value
	}
	return nil
}

// Field is like Get, but includes the key's position.
func (n *Node) Field(key string) *Field {
	if n == nil || n.Kind != Map {
		return nil
	}
	for i := range n.Fields() {
		if n.Fields()[i].Key == key {
			return &n.Fields()[i]
		}
	}
	return nil
}

// Path returns the node below n that the keys lead to, or nil.
func (n *Node) Path(keys ...string) *Node {
	for _, k := range keys {
		n = n.Get(k)
	}
	return n
}

// Has reports whether n is a mapping with the key, even if its value is null.
func (n *Node) Has(key string) bool { return n.Field(key) != nil }

// Str returns the text of a string node, or "" for anything else (nil included).
func (n *Node) Str() string {
	if n == nil || n.Kind != String {
		return ""
	}
	return n.Text
}

// Strs returns a list of strings, or nil if n is not a list.
func (n *Node) Strs() []string {
	if n == nil || n.Kind != List {
		return nil
	}
	out := make([]string, 0, len(n.Items()))
	for _, i := range n.Items() {
		out = append(out, i.Str())
	}
	return out
}

// Int64 returns the value of an integer, or of a float without a fraction. It returns false for other nodes, and for numbers that are
// too large.
func (n *Node) Int64() (int64, bool) {
	switch {
	case n == nil:
		return 0, false
	case n.Kind == Int:
		i, err := strconv.ParseInt(n.Text, 10, 64)
		return i, err == nil
	case n.Kind == Float && n.Float() == math.Trunc(n.Float()) && math.Abs(n.Float()) < 1<<53:
		return int64(n.Float()), true
	}
	return 0, false
}

// Equal reports whether a and b are the same JSON value: key order does not matter, 1 and 1.0 differ. nil equals null.
func Equal(a, b *Node) bool {
	if a.IsNull() || b.IsNull() {
		return a.IsNull() && b.IsNull()
	}
	if a.Kind != b.Kind {
		return false
	}
	switch a.Kind {
	case Bool:
		return a.Bool == b.Bool
	case Float:
		return a.Float() == b.Float() && math.Signbit(a.Float()) == math.Signbit(b.Float())
	case Int, String:
		return a.Text == b.Text
	case List:
		return slices.EqualFunc(a.Items(), b.Items(), Equal)
	}
	if len(a.Fields()) != len(b.Fields()) {
		return false
	}
	for i := range a.Fields() {
		f, other := &a.Fields()[i], &b.Fields()[i]
		if other.Key != f.Key { // search only if the order differs, to stay linear
			other = b.Field(f.Key)
		}
		if other == nil || !Equal(f.Value, other.Value) {
			return false
		}
	}
	return true
}
