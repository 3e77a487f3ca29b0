// Package document holds the ordered tree that every YAML or JSON document of gitopsctr is read into and written from.
//
// Key order and source positions are part of a document here: key order decides the written bytes (and so every Git blob
// id), positions decide where an error or an annotation points. The package knows bytes and trees only: no kinds, no
// files, no git. Its rules are those of the specification's chapter A, sections 2 to 4 and 8.
package document

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// Kind is the JSON type of a Node. Integers and floats are told apart, since 1 and 1.0 have different canonical forms.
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

// A Node is one JSON-compatible value with key order and, when it was read from a file, its position.
// Nodes are immutable by convention: functions that change one return a copy that shares the unchanged parts. A list or mapping that
// is being made grows with Append and Add.
type Node struct {
	// Text is the text of a String node, or the decimal digits of an Int node (optional "-", no leading zeros, any size).
	Text string
	// parts are what a list or mapping has in it, and the value of a Float; nil for the others, which are most: an environment has a million.
	parts *parts
	// Line and Column are the 1-based position of the value's first character, 0 when it was not read from text.
	Line, Column int32
	Kind         Kind
	// Bool is the value of a Bool node.
	Bool bool
}

type parts struct {
	items  []*Node
	fields []Field
	float  float64
	// literal is the source text of an ambiguous plain scalar; see Surprises.
	literal string
	// object tells which lists and mappings are one, see Share; nil for those that stand alone.
	object *Node
}

// Items are the elements of a List node.
func (n *Node) Items() []*Node {
	if n == nil || n.parts == nil {
		return nil
	}
	return n.parts.items
}

// Fields are the members of a Map node, in document order; keys are unique.
func (n *Node) Fields() []Field {
	if n == nil || n.parts == nil {
		return nil
	}
	return n.parts.fields
}

// Float is the value of a Float node.
func (n *Node) Float() float64 {
	if n.parts == nil {
		return 0
	}
	return n.parts.float
}

// Append adds elements to a list that is being made.
func (n *Node) Append(items ...*Node) {
	p := n.own()
	p.items = append(p.items, items...)
}

// Add adds members to a mapping that is being made. Their keys must be new.
func (n *Node) Add(fields ...Field) {
	p := n.own()
	p.fields = append(p.fields, fields...)
}

// own are the parts of a value that is being made.
func (n *Node) own() *parts {
	if n.parts == nil {
		n.parts = &parts{}
	}
	return n.parts
}

// with is n with other parts.
func (n *Node) with(p parts) *Node {
	c := *n
	c.parts = &p
	return &c
}

// object tells which lists and mappings are one.
func (n *Node) object() *Node {
	if n.parts == nil {
		return nil
	}
	return n.parts.object
}

// A Field is one member of a mapping.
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

// NewMap returns a mapping with the given members in that order.
func NewMap(fields ...Field) *Node { return &Node{Kind: Map, parts: &parts{fields: fields}} }

// NewField returns a member without a position.
func NewField(key string, value *Node) Field { return Field{Key: key, Value: value} }

// IsNull tells whether n is absent (nil) or null.
func (n *Node) IsNull() bool { return n == nil || n.Kind == Null }

// Get returns the member key of a mapping, or nil when n is no mapping or has no such member.
func (n *Node) Get(key string) *Node {
	if f := n.Field(key); f != nil {
		return f.Value
	}
	return nil
}

// Field returns the member key of a mapping with the key's own position, or nil.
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

// Has tells whether n is a mapping with the member key (its value may be null).
func (n *Node) Has(key string) bool { return n.Field(key) != nil }

// Str returns the text of a string node, or "" for anything else (nil included).
func (n *Node) Str() string {
	if n == nil || n.Kind != String {
		return ""
	}
	return n.Text
}

// Strs returns the texts of a list of strings; nil for anything else.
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

// Int64 returns the value of an integer node (or of a float without fraction) and whether it is one that fits.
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

// With returns a copy of the mapping n in which key has the given value: in its old place, else appended.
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

// Without returns a copy of the mapping n without the member key.
func (n *Node) Without(key string) *Node {
	fields := make([]Field, 0, len(n.Fields()))
	for _, f := range n.Fields() {
		if f.Key != key {
			fields = append(fields, f)
		}
	}
	return n.with(parts{fields: fields})
}

// WithFields returns a copy of the mapping n with other members.
func (n *Node) WithFields(fields []Field) *Node { return n.with(parts{fields: fields}) }

// Equal tells whether a and b are the same JSON value: key order does not matter, 1 and 1.0 differ. nil equals null.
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
		if other.Key != f.Key { // most have the same order, and looking for each key of a large mapping takes long
			other = b.Field(f.Key)
		}
		if other == nil || !Equal(f.Value, other.Value) {
			return false
		}
	}
	return true
}

// PointerToken escapes one reference token of a JSON Pointer (RFC 6901).
func PointerToken(key string) string {
	if !strings.ContainsAny(key, "~/") {
		return key
	}
	return strings.NewReplacer("~", "~0", "/", "~1").Replace(key)
}

// Rewritten returns the list or mapping n with what change makes of each item or member's value, by its index; n itself where all of them
// stay what they are, and for every other kind of value.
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

// Mapped is Rewritten where nothing can fail.
func (n *Node) Mapped(change func(child *Node) *Node) *Node {
	out, _ := n.Rewritten(func(_ int, child *Node) (*Node, error) { return change(child), nil })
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

// PlacedAt returns a copy of n in which all values and keys have one position.
func (n *Node) PlacedAt(line, column int32) *Node {
	c := *n
	c.Line, c.Column = line, column
	if n.parts == nil {
		return &c
	}
	p := *n.parts
	p.items, p.fields = slices.Clone(p.items), slices.Clone(p.fields)
	for i := range p.items {
		p.items[i] = p.items[i].PlacedAt(line, column)
	}
	for i := range p.fields {
		p.fields[i] = Field{p.fields[i].Key, p.fields[i].Value.PlacedAt(line, column), line, column}
	}
	c.parts = &p
	return &c
}
