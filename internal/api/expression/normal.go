package expression

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Normal returns the form of n that is hashed and stored: the fields of each reference are ordered, and defaults are omitted. typed is
// set if the reference replaces a field with a declared type. An empty pointer is then written too (docs/spec/units.md).
func Normal(n *document.Node, typed bool) (*document.Node, error) {
	ref, err := Parse("", n)
	if err != nil {
		return nil, err
	}
	if ref != nil {
		return ref.normal(typed)
	}
	return n.Rewritten(func(_ int, child *document.Node) (*document.Node, error) { return Normal(child, typed) })
}

// normal returns the normal form of one reference. It keeps the authored positions, so that later errors point into the user's file.
func (r *Reference) normal(typed bool) (*document.Node, error) {
	target := document.NewMap()
	text := map[string]string{"name": r.Name, "artifact": r.Name, "apiVersion": r.APIVersion, "kind": r.ArtifactKind, "pointer": r.Pointer,
		"format": r.Format}
	text["environment"], text["unit"] = resource.SplitExternal(r.Unit)
	for _, name := range fieldsOf[r.Kind] {
		if name == "dryFallback" {
			if r.Fallback != nil {
				fallback, err := Normal(r.Fallback, false)
				if err != nil {
					return nil, err
				}
				target.Add(document.NewField(name, fallback))
			}
			continue
		}
		if r.omits(name, text[name], typed) {
			continue
		}
		field := document.NewField(name, document.NewString(text[name]))
		if authored := r.Node.Get(string(r.Kind)).Field(name); authored != nil {
			field.Line, field.Column = authored.Line, authored.Column
		}
		target.Add(field)
	}
	normal := document.NewMap(document.NewField(string(r.Kind), target))
	normal.Line, normal.Column = r.Node.Line, r.Node.Column
	return normal, nil
}

// omits reports whether the normal form leaves out a field, because the field has its default value.
func (r *Reference) omits(field, value string, typed bool) bool {
	switch field {
	case "unit", "environment", "artifact", "format":
		return value == ""
	case "pointer":
		if r.Kind == FromPromotion {
			return !r.HasPointer
		}
		return value == "" && !typed
	}
	return false
}

// Localize removes the field environment from each reference in n that names the given environment, which makes it a local reference.
// This lets the producer's own environment use the same StackTemplate as the environments that read from it.
func Localize(n *document.Node, environment string) *document.Node {
	if kind := string(referenceKind(n)); kind != "" && environment != "" && n.Path(kind, "environment").Str() == environment {
		n = n.With(kind, n.Get(kind).Without("environment"))
	}
	return n.Mapped(func(child *document.Node) *document.Node { return Localize(child, environment) })
}
