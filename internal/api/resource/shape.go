package resource

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// A shape defines the valid content and the normal form of part of a document: field order, optional fields and defaults. Validation,
// completion, input hashes and the published JSON Schemas all derive from it, so they cannot disagree.
type shape struct {
	kind shapeKind
	// name makes the shape a definition of its own in a schema file; "" inlines it.
	name string
	doc  string
	// nullable allows null for a field that is not optional.
	nullable bool
	// fields of an object in written order; atLeastOne refuses one without fields.
	fields     []field
	atLeastOne bool
	// open accepts fields that are not declared, and drops them.
	open bool
	// elem is the shape of a list's items or of a table's values, or the string that a union accepts too. keys is the rule for a
	// table's keys.
	elem *shape
	keys *textRule
	// minItems and maxItems bound a list or a table, 0 is no bound; unique refuses equal items of a list.
	minItems, maxItems int
	unique             bool
	// rule and allowed restrict a string.
	rule    *textRule
	allowed []string
	// exactly and atLeast restrict an integer.
	exactly, atLeast *int64
	// by names the field whose value selects a union's variant. If by is "", the presence of a field selects it, and the variant "" is the
	// default.
	by       string
	variants []variant
	// reference is the shape of a reference expression, for templates and typed references.
	reference *shape
	// original is the narrower shape that the Python implementation has in this place, or nil. See widened.
	original *shape
}

type shapeKind uint8

const (
	objectShape   shapeKind = iota // the declared fields and no others
	tableShape                     // any keys, values of one shape; key order is kept
	listShape                      //
	textShape                      //
	flagShape                      // true or false
	integerShape                   // 2.0 is read as 2
	scalarShape                    // text, number or flag; integers and floats stay what they are
	valueShape                     // any value, kept as it is
	freeShape                      // any mapping, kept as it is
	resolvedShape                  // any mapping that holds no reference expression at any depth
	templateShape                  // any value that may contain references
	bindingsShape                  // a mapping of templates that is not itself a reference
	typedShape                     // elem, or a reference expression in its place
	unionShape                     // one of several objects
)

type variant struct {
	name  string
	shape *shape
}

// presence defines how an absent field is treated.
type presence uint8

const (
	required presence = iota
	optional          // null is the same as absent; written as the default, or else as null
	omitted           // not written
	dropped           // accepted, never written
)

type field struct {
	name     string
	shape    *shape
	doc      string
	presence presence
	// fallback is written when an optional field is absent; with one, null is refused. nil is null.
	fallback *document.Node
	// added marks a field that the Python implementation does not have.
	added bool
	// unless makes an omitted field required in a mapping that lacks the field of this name.
	unless string
}

func (f *field) allowsNull() bool {
	return f.shape.nullable || f.presence == optional && f.fallback == nil
}

func object(doc string, fields ...field) *shape {
	return &shape{kind: objectShape, doc: doc, fields: fields}
}

func table(doc string, keys *textRule, elem *shape) *shape {
	return &shape{kind: tableShape, doc: doc, keys: keys, elem: elem}
}

func list(elem *shape) *shape        { return &shape{kind: listShape, elem: elem} }
func text(rule *textRule) *shape     { return &shape{kind: textShape, rule: rule} }
func oneOf(allowed ...string) *shape { return &shape{kind: textShape, allowed: allowed} }
func either(elem, ref *shape) *shape { return &shape{kind: typedShape, elem: elem, reference: ref} }

// integer restricts an integer to one value, or to those from a least one; 0 is no restriction.
func integer(exactly, atLeast int64) *shape {
	s := &shape{kind: integerShape}
	if exactly != 0 {
		s.exactly = &exactly
	}
	if atLeast != 0 {
		s.atLeast = &atLeast
	}
	return s
}

func union(doc, by string, variants ...variant) *shape {
	return &shape{kind: unionShape, doc: doc, by: by, variants: variants}
}

// The shapes without parameters.
var (
	anyText    = &shape{kind: textShape}
	anyFlag    = &shape{kind: flagShape}
	anyInteger = &shape{kind: integerShape}
	anyScalar  = &shape{kind: scalarShape}
	anyValue   = &shape{kind: valueShape}
	anyObject  = &shape{kind: freeShape}
	anyTexts   = list(anyText)
	noMembers  = object("")
)

// orNull returns a copy of the shape that allows null where the field itself must be there.
func orNull(s *shape) *shape {
	c := *s
	c.nullable = true
	return &c
}

// open returns a copy of an object shape that accepts and drops unknown fields.
func open(s *shape) *shape {
	c := *s
	c.open = true
	return &c
}

// widened returns a copy of a shape that replaces a narrower one. Values that fit the original keep its normal form, and so their
// digests. Other values are not portable.
func widened(original, s *shape) *shape {
	c := *s
	c.original = original
	return &c
}

// named returns a copy of the shape that is a definition of its own in schema files.
func named(name string, s *shape) *shape {
	c := *s
	c.name = name
	return &c
}

// A required field has to be there.
func requiredField(name string, s *shape, doc string) field {
	return field{name: name, shape: s, doc: doc, presence: required}
}

// An optional field is null where it is absent.
func optionalField(name string, s *shape, doc string) field {
	return field{name: name, shape: s, doc: doc, presence: optional}
}

// An omitted field is left out where it is absent.
func omittedField(name string, s *shape, doc string) field {
	return field{name: name, shape: s, doc: doc, presence: omitted}
}

// requiredUnless returns a required field that may be omitted if the mapping has another one.
func requiredUnless(other string, f field) field {
	f.presence, f.unless, f.doc = omitted, other, f.doc+" Required without "+other+"."
	return f
}

// An added field extends the Python implementation's format. It is omitted when unset, so documents that do not use it keep their bytes.
func addedField(name string, s *shape, doc string) field {
	return field{name: name, shape: s, doc: doc, presence: omitted, added: true}
}

// A default field has its default where it is absent.
func defaultField(name string, s *shape, fallback *document.Node, doc string) field {
	return field{name: name, shape: s, doc: doc, presence: optional, fallback: fallback}
}

// field returns the declared field of an object shape, or nil.
func (s *shape) field(name string) *field {
	for i := range s.fields {
		if s.fields[i].name == name {
			return &s.fields[i]
		}
	}
	return nil
}

// choose returns the variant that the node takes, nil when it takes none.
func (s *shape) choose(n *document.Node) *shape {
	var fallback *shape
	selector := n.Get(s.by)
	for _, v := range s.variants {
		switch {
		case s.by != "":
			if selector != nil && selector.Kind == document.String && selector.Text == v.name {
				return v.shape
			}
		case v.name == "":
			fallback = v.shape
		case n.Has(v.name):
			return v.shape
		}
	}
	return fallback
}

// selectors are the names of a union's variants.
func (s *shape) selectors() []string {
	var names []string
	for _, v := range s.variants {
		if v.name != "" {
			names = append(names, v.name)
		}
	}
	return names
}
