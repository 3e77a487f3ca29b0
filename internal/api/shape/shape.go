// Package shape describes documents as data. It checks a node against a Shape and returns its normal form. It knows no document kind:
// package resource declares those.
package shape

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// SchemaKey is the field that names a document's schema for editors.
const SchemaKey = "$schema"

// A Shape defines the valid content of part of a document, and its normal form: the one way in which it is written, with its fields in
// declared order and its defaults filled in. Validation, completion, input hashes and the published JSON Schemas all derive from it, so
// they cannot disagree. Kind decides which of the other fields apply.
//
// This is the shape of a mapping with a required string and an optional boolean:
//
//	Object("A check.", Required("url", AnyText, "The address."), Omitted("insecure", AnyFlag, "Skip TLS verification."))
type Shape struct {
	Kind Kind
	// Name makes the shape a definition of its own in a schema file; "" inlines it.
	Name string
	Doc  string
	// Nullable allows null for a field that is not optional.
	Nullable bool
	// Fields are the fields of an object, in written order. AtLeastOne refuses an empty object.
	Fields     []Field
	AtLeastOne bool
	// Open accepts fields that are not declared, and drops them.
	Open bool
	// Elem is the shape of a list's items or of a table's values. For TypedKind it is the shape of the literal value, and for a union
	// that of a string which is accepted instead of a mapping. Keys is the rule for a table's keys.
	Elem *Shape
	Keys *Rule
	// MinItems and MaxItems bound a list or a table, 0 is no bound; Unique refuses equal items of a list.
	MinItems, MaxItems int
	Unique             bool
	// Rule and Allowed restrict a string.
	Rule    *Rule
	Allowed []string
	// Exactly and AtLeast restrict an integer.
	Exactly, AtLeast *int64
	// By names the field whose value selects a union's variant. If By is "", the presence of a field selects it, and the variant "" is the
	// default.
	By       string
	Variants []Variant
	// Reference is the shape of the references that are allowed in a value of TemplateKind, BindingsKind or TypedKind.
	Reference *Shape
	// AnyKind marks the spec of a Unit in a StackTemplate, whose fields depend on the Unit's kind. Checker.Portable skips such a spec, so
	// its caller has to check it against the shape of that kind.
	AnyKind bool
	// SpecOf returns the shape of a Unit kind's spec, for a shape with AnyKind. It serves to find the place of a misplaced field.
	SpecOf func(kind string) *Shape
	// Original is the narrower shape that the Python implementation has in this place, or nil. See Widened.
	Original *Shape
}

// A Kind is the type of value that a Shape accepts.
type Kind uint8

// The kinds.
const (
	ObjectKind   Kind = iota // the declared fields and no others
	TableKind                // any keys, values of one shape; key order is kept
	ListKind                 // items of one shape
	TextKind                 // a string
	FlagKind                 // true or false
	IntegerKind              // 2.0 is read as 2
	ScalarKind               // a string, number or boolean, kept as it is
	ValueKind                // any value, kept as it is
	FreeKind                 // any mapping, kept as it is
	ResolvedKind             // any mapping that holds no reference expression at any depth
	TemplateKind             // any value that may contain references
	BindingsKind             // a mapping whose values may contain references, but which is not itself one
	TypedKind                // a value of the shape Elem, or a reference expression in its place
	UnionKind                // one of several objects
)

// A Variant is one alternative of a union.
type Variant struct {
	Name  string
	Shape *Shape
}

// Case returns the variant of a union that a name selects.
func Case(name string, s *Shape) Variant { return Variant{Name: name, Shape: s} }

// Presence defines how an absent field is treated.
type Presence uint8

// The presences.
const (
	IsRequired Presence = iota
	IsOptional          // null is the same as absent; written as the default, or else as null
	IsOmitted           // may be absent, and is then not written
	IsDropped           // accepted, never written
)

// A Field is a declared member of an object.
type Field struct {
	Name     string
	Shape    *Shape
	Doc      string
	Presence Presence
	// Fallback is the default of an optional field. A field with a default must not be null. Without one, an absent field is written
	// as null.
	Fallback *document.Node
	// Added marks a field that the Python implementation does not have.
	Added bool
	// Unless makes an omitted field required in a mapping that lacks the field of this name.
	Unless string
	// Remedy optionally returns the remedy for a mapping that lacks the required field.
	Remedy func(mapping *document.Node) string
}

// AllowsNull reports whether the field may be null.
func (f *Field) AllowsNull() bool {
	return f.Shape.Nullable || (f.Presence == IsOptional && f.Fallback == nil)
}

// Object returns the shape of a mapping with declared fields.
func Object(doc string, fields ...Field) *Shape {
	return &Shape{Kind: ObjectKind, Doc: doc, Fields: fields}
}

// Table returns the shape of a mapping with any keys and values of one shape.
func Table(doc string, keys *Rule, elem *Shape) *Shape {
	return &Shape{Kind: TableKind, Doc: doc, Keys: keys, Elem: elem}
}

// List returns the shape of a list.
func List(elem *Shape) *Shape { return &Shape{Kind: ListKind, Elem: elem} }

// Text returns the shape of a string that satisfies a rule.
func Text(rule *Rule) *Shape { return &Shape{Kind: TextKind, Rule: rule} }

// OneOf returns the shape of a string with fixed values.
func OneOf(allowed ...string) *Shape { return &Shape{Kind: TextKind, Allowed: allowed} }

// OrReference returns the shape of a value that may be replaced by a reference.
func OrReference(elem, ref *Shape) *Shape { return &Shape{Kind: TypedKind, Elem: elem, Reference: ref} }

// Count returns the shape of an integer that is not negative.
func Count() *Shape { return &Shape{Kind: IntegerKind, AtLeast: new(int64)} }

// Integer returns the shape of an integer that must equal exactly, or be at least atLeast. An argument of 0 sets no restriction.
func Integer(exactly, atLeast int64) *Shape {
	s := &Shape{Kind: IntegerKind}
	if exactly != 0 {
		s.Exactly = &exactly
	}
	if atLeast != 0 {
		s.AtLeast = &atLeast
	}
	return s
}

// Union returns the shape of a mapping with several variants.
func Union(doc, by string, variants ...Variant) *Shape {
	return &Shape{Kind: UnionKind, Doc: doc, By: by, Variants: variants}
}

// The shapes without parameters.
var (
	AnyText    = &Shape{Kind: TextKind}
	AnyFlag    = &Shape{Kind: FlagKind}
	AnyInteger = &Shape{Kind: IntegerKind}
	AnyScalar  = &Shape{Kind: ScalarKind}
	AnyValue   = &Shape{Kind: ValueKind}
	AnyObject  = &Shape{Kind: FreeKind}
	AnyTexts   = List(AnyText)
	NoMembers  = Object("")
)

// OrNull returns a copy of the shape that also accepts null. A required field of this shape must still be present.
func OrNull(s *Shape) *Shape {
	c := *s
	c.Nullable = true
	return &c
}

// Open returns a copy of an object shape that accepts and drops unknown fields.
func Open(s *Shape) *Shape {
	c := *s
	c.Open = true
	return &c
}

// Widened returns a copy of s that records original, the narrower shape that the Python implementation has in its place. Values that
// fit original keep its normal form, and therefore their digests. Other values are not portable.
func Widened(original, s *Shape) *Shape {
	c := *s
	c.Original = original
	return &c
}

// Named returns a copy of the shape that is a definition of its own in schema files.
func Named(name string, s *Shape) *Shape {
	c := *s
	c.Name = name
	return &c
}

// Required returns a field that must be present.
func Required(name string, s *Shape, doc string) Field {
	return Field{Name: name, Shape: s, Doc: doc, Presence: IsRequired}
}

// Optional returns a field that may be absent, and is then written as null.
func Optional(name string, s *Shape, doc string) Field {
	return Field{Name: name, Shape: s, Doc: doc, Presence: IsOptional}
}

// Omitted returns a field that may be absent, and is then not written.
func Omitted(name string, s *Shape, doc string) Field {
	return Field{Name: name, Shape: s, Doc: doc, Presence: IsOmitted}
}

// RequiredUnless returns a copy of f that is required unless the mapping has the field other.
func RequiredUnless(other string, f Field) Field {
	f.Presence = IsOmitted
	f.Unless = other
	f.Doc += " Required without " + other + "."
	return f
}

// Added returns a field that the Python implementation lacks. It is omitted when unset, so documents that do not use it keep their bytes.
func Added(name string, s *Shape, doc string) Field {
	return Field{Name: name, Shape: s, Doc: doc, Presence: IsOmitted, Added: true}
}

// Default returns a field that has a default value.
func Default(name string, s *Shape, fallback *document.Node, doc string) Field {
	return Field{Name: name, Shape: s, Doc: doc, Presence: IsOptional, Fallback: fallback}
}

// Field returns the declared field of an object shape, or nil.
func (s *Shape) Field(name string) *Field {
	for i := range s.Fields {
		if s.Fields[i].Name == name {
			return &s.Fields[i]
		}
	}
	return nil
}

// Choose returns the variant of a union that applies to n, or nil if none does.
func (s *Shape) Choose(n *document.Node) *Shape {
	var fallback *Shape
	selector := n.Get(s.By)
	for _, v := range s.Variants {
		switch {
		case s.By != "":
			if selector != nil && selector.Kind == document.String && selector.Text == v.Name {
				return v.Shape
			}
		case v.Name == "":
			fallback = v.Shape
		case n.Has(v.Name):
			return v.Shape
		}
	}
	return fallback
}

// Selectors returns the names of a union's variants.
func (s *Shape) Selectors() []string {
	var names []string
	for _, v := range s.Variants {
		if v.Name != "" {
			names = append(names, v.Name)
		}
	}
	return names
}
