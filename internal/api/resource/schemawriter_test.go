package resource

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A schemaWriter turns one shape into one self-contained schema file.
type schemaWriter struct{ defs *document.Node }

func schemaFile(p published) *document.Node {
	w := schemaWriter{document.NewMap()}
	n := w.schema(p.shape)
	n = n.With("$schema", str("https://json-schema.org/draft/2020-12/schema"))
	n = n.With("$id", str(SchemaURL(p.gvk, p.profile)))
	title := p.gvk.Kind
	if p.profile != NoProfile {
		title += ", " + string(p.profile)
	}
	n = n.With("title", str(title))
	if len(w.defs.Fields()) > 0 {
		n = n.With("$defs", w.defs)
	}
	return n
}

func str(s string) *document.Node                      { return document.NewString(s) }
func mapping(f ...document.Field) *document.Node       { return document.NewMap(f...) }
func member(k string, v *document.Node) document.Field { return document.NewField(k, v) }

func (w schemaWriter) schema(s *shape.Shape) *document.Node {
	if s.Name == "" {
		return w.inline(s)
	}
	if !w.defs.Has(s.Name) {
		w.defs.Add(member(s.Name, document.NewNull())) // ends recursion
		done := w.inline(s)
		for i := range w.defs.Fields() {
			if w.defs.Fields()[i].Key == s.Name {
				w.defs.Fields()[i].Value = done
			}
		}
	}
	return mapping(member("$ref", str("#/$defs/"+s.Name)))
}

func (w schemaWriter) inline(s *shape.Shape) *document.Node {
	n := mapping()
	set := func(key string, v *document.Node) { n = n.With(key, v) }
	if s.Doc != "" {
		set("description", str(s.Doc))
	}
	switch s.Kind {
	case shape.ObjectKind:
		w.object(s, set)
	case shape.TableKind:
		set("type", str("object"))
		if s.Keys != nil {
			set("propertyNames", withRule(mapping(), s.Keys))
		}
		set("additionalProperties", w.schema(s.Elem))
		if s.MinItems > 0 {
			set("minProperties", document.NewInt(int64(s.MinItems)))
		}
	case shape.ListKind:
		set("type", str("array"))
		set("items", w.schema(s.Elem))
		if s.MinItems > 0 {
			set("minItems", document.NewInt(int64(s.MinItems)))
		}
		if s.MaxItems > 0 {
			set("maxItems", document.NewInt(int64(s.MaxItems)))
		}
		if s.Unique {
			set("uniqueItems", document.NewBool(true))
		}
	case shape.TextKind:
		set("type", str("string"))
		switch {
		case s.Rule != nil:
			n = withRule(n, s.Rule)
		case len(s.Allowed) == 1:
			set("const", str(s.Allowed[0]))
		case s.Allowed != nil:
			set("enum", document.NewStrings(s.Allowed))
		}
	case shape.FlagKind:
		set("type", str("boolean"))
	case shape.IntegerKind:
		set("type", str("integer"))
		if s.Exactly != nil {
			set("const", document.NewInt(*s.Exactly))
		}
		if s.AtLeast != nil {
			set("minimum", document.NewInt(*s.AtLeast))
		}
	case shape.ScalarKind:
		set("type", document.NewStrings([]string{"string", "number", "boolean"}))
	case shape.FreeKind:
		set("type", str("object"))
	case shape.ValueKind:
	case shape.ResolvedKind:
		set("type", str("object"))
		set("$ref", str("#/$defs/resolvedValue"))
		if !w.defs.Has("resolvedValue") {
			self := mapping(member("$ref", str("#/$defs/resolvedValue")))
			w.defs.Add(member("resolvedValue", mapping(
				member("propertyNames", mapping(
					member("not", mapping(member("enum", document.NewStrings([]string{"fromReceipt", "fromArtifact", "fromPromotion"})))),
					member("errorMessage", str("references have become values here")))),
				member("additionalProperties", self), member("items", self))))
		}
	case shape.TemplateKind:
		set("if", isReference())
		set("then", w.schema(s.Reference))
		self := mapping(member("$ref", str("#/$defs/"+s.Name)))
		set("else", mapping(member("additionalProperties", self), member("items", self)))
	case shape.BindingsKind:
		set("type", str("object"))
		set("not", isReference())
		set("errorMessage", str("must not itself be a reference"))
		set("additionalProperties", w.schema(s.Reference.Template()))
	case shape.TypedKind:
		set("if", isReference())
		set("then", w.schema(s.Reference))
		set("else", w.schema(s.Elem))
	case shape.UnionKind:
		if s.Elem == nil {
			w.union(s, set)
			break
		}
		set("if", mapping(member("type", str("object"))))
		set("then", w.inline(shape.Union("", s.By, s.Variants...)))
		set("else", w.schema(s.Elem))
	}
	return n
}

func (w schemaWriter) object(s *shape.Shape, set func(string, *document.Node)) {
	set("type", str("object"))
	properties, need := mapping(), document.NewList()
	for i := range s.Fields {
		f := &s.Fields[i]
		property := w.property(f)
		if f.Added {
			property = property.With("x-gitopsctr-added", document.NewBool(true))
		}
		properties.Add(member(f.Name, property))
		if f.Presence == shape.IsRequired {
			need.Append(str(f.Name))
		}
		if f.Unless != "" {
			set("if", mapping(member("not", mapping(member("required", document.NewList(str(f.Unless)))))))
			set("then", mapping(member("required", document.NewList(str(f.Name)))))
		}
	}
	set("properties", properties)
	if !s.Open {
		set("additionalProperties", document.NewBool(false))
	}
	if len(need.Items()) > 0 {
		set("required", need)
	}
	if s.AtLeastOne {
		set("minProperties", document.NewInt(1))
	}
}

func (w schemaWriter) property(f *shape.Field) *document.Node {
	n := w.schema(f.Shape)
	if f.AllowsNull() {
		n = allowNull(n)
	}
	if f.Doc != "" {
		n = n.With("description", str(f.Doc))
	}
	if f.Fallback != nil {
		n = n.With("default", f.Fallback)
	}
	return n
}

// allowNull adds null to a schema: to its type and values where it has a type, else as an alternative.
func allowNull(n *document.Node) *document.Node {
	kind := n.Get("type")
	if kind == nil || n.Has("if") || n.Has("allOf") || n.Has("$ref") {
		return mapping(member("anyOf", document.NewList(mapping(member("type", str("null"))), n)))
	}
	if n.Has("const") {
		n = n.With("enum", document.NewList(n.Get("const"))).Without("const")
	}
	if enum := n.Get("enum"); enum != nil {
		n = n.With("enum", document.NewList(append(slices.Clone(enum.Items()), document.NewNull())...))
	}
	types := kind.Strs()
	if kind.Kind == document.String {
		types = []string{kind.Text}
	}
	return n.With("type", document.NewStrings(append(types, "null")))
}

func (w schemaWriter) union(s *shape.Shape, set func(string, *document.Node)) {
	set("type", str("object"))
	if s.By != "" {
		set("required", document.NewStrings([]string{s.By}))
		set("properties", mapping(member(s.By, mapping(member("enum", document.NewStrings(s.Selectors()))))))
		all := document.NewList()
		for _, v := range s.Variants {
			all.Append(mapping(
				member("if", mapping(
					member("required", document.NewStrings([]string{s.By})),
					member("properties", mapping(member(s.By, mapping(member("const", str(v.Name)))))))),
				member("then", w.schema(v.Shape))))
		}
		set("allOf", all)
		return
	}
	known := mapping()
	last := mapping(member("anyOf", document.NewList()))
	for _, v := range s.Variants {
		if v.Name == "" {
			last = w.schema(v.Shape)
		}
	}
	for _, v := range slices.Backward(s.Variants) {
		if v.Name == "" {
			continue
		}
		has := mapping(member("required", document.NewStrings([]string{v.Name})))
		if alternatives := last.Get("anyOf"); alternatives != nil {
			for _, name := range s.Selectors() {
				alternatives.Append(mapping(member("required", document.NewStrings([]string{name}))))
			}
		}
		last = mapping(member("if", has), member("then", w.schema(v.Shape)), member("else", last))
		if len(v.Shape.Fields) > 0 {
			known.Add(member(v.Name, mapping(member("description", str(v.Shape.Field(v.Name).Doc)))))
		}
	}
	set("properties", known) // for completion in editors; the variants say what is in them
	for _, f := range last.Fields() {
		set(f.Key, f.Value)
	}
}

// isReference is the condition of hasReferenceKey.
func isReference() *document.Node {
	keys := document.NewList()
	for _, key := range shape.ReferenceKeys {
		keys.Append(mapping(member("required", document.NewStrings([]string{key}))))
	}
	return mapping(member("type", str("object")), member("anyOf", keys))
}

func withRule(n *document.Node, r *shape.Rule) *document.Node {
	if r == NonEmptyRule {
		return n.With("minLength", document.NewInt(1))
	}
	n = n.With("pattern", str(r.Pattern)).With("patternErrorMessage", str("must be "+r.Description))
	if r.Not != "" {
		n = n.With("not", mapping(member("pattern", str(r.Not)))).With("errorMessage", str("must be "+r.Description))
	}
	if r.Longest > 0 {
		n = n.With("maxLength", document.NewInt(int64(r.Longest)))
	}
	return n
}
