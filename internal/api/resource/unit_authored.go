package resource

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// An AuthoredUnit is a Unit as users write it, or as a Stack generates it.
type AuthoredUnit struct {
	// File is where it was read from; errors point there.
	File string
	// At is its JSON Pointer in File: "" for the whole document, or that of a Unit template.
	At string
	// Origins say where the values that a Stack inserted into the Unit's template came from, in order.
	Origins []Origin
	Kind    string
	// Name is metadata.name, a local name.
	Name string
	// Spec is validated but otherwise as authored: it has no defaults, and its references are not resolved.
	Spec *document.Node
}

// DecodeAuthoredUnit reads an authored Unit. It returns all problems as document.Errors.
func DecodeAuthoredUnit(file string, data []byte) (*AuthoredUnit, error) {
	n, err := document.Decode(file, data)
	if err != nil {
		return nil, err
	}
	return AuthoredUnitFromNode(file, n)
}

// AuthoredUnitFromNode reads an authored Unit from a parsed document.
func AuthoredUnitFromNode(file string, n *document.Node) (*AuthoredUnit, error) {
	kind, err := kindOf(file, n, UnitAPI, UnitKinds())
	if err != nil {
		return nil, err
	}
	if err := shape.Check(file, "", unitDocuments[kind].authored, n); err != nil {
		return nil, err
	}
	if err := checkSettings(file, n); err != nil {
		return nil, err
	}
	return &AuthoredUnit{File: file, Kind: kind, Name: n.Path("metadata", "name").Str(), Spec: n.Get("spec")}, nil
}

// CheckDirect checks the rules for Units outside Stacks: a name of at most 63 characters, and no source revision.
func (u *AuthoredUnit) CheckDirect() error {
	if !isIdentifier(u.Name) {
		return errorAt(u.File, nil, shape.Quote(u.Name)+" is not "+IdentifierRule.Description, "shorten it", "metadata", "name")
	}
	if revision := u.Spec.Path("source", "revision"); !revision.IsNull() {
		spec := document.NewMap(document.NewField("spec", u.Spec))
		return errorAt(u.File, spec, "a Unit outside a Stack takes its revision from the run", "remove it", "spec", "source", "revision")
	}
	return nil
}

// Source returns the authored source, or nil.
func (u *AuthoredUnit) Source() *Source { return document.As[*Source](u.Spec.Get("source")) }

// A Template is a part of an authored spec that may contain references.
type Template struct {
	// Pointer is the place of the node below spec, for example "/terraform/variables".
	Pointer string
	Node    *document.Node
}

// Templates returns the parts that may hold references, in the order in which they are resolved (docs/spec/units.md).
func (u *AuthoredUnit) Templates() []Template {
	var all []Template
	for _, place := range u.templatePlaces() {
		if n := place.node(u.Spec); !n.IsNull() {
			all = append(all, Template{Pointer: place.pointer(), Node: n})
		}
	}
	return all
}

func (u *AuthoredUnit) templatePlaces() []templatePlace {
	kind, _ := UnitKindOf(u.Kind)
	return kind.templates
}

// Substitute returns the spec with the templates replaced by their resolved values, by Template.Pointer.
func (u *AuthoredUnit) Substitute(resolved map[string]*document.Node) *document.Node {
	spec := u.Spec
	for _, place := range u.templatePlaces() {
		if value, ok := resolved[place.pointer()]; ok && !place.node(u.Spec).IsNull() {
			spec = spec.WithAt(place.pointer(), value)
		}
	}
	return spec
}

// Normal returns the form of the authored spec that enters the input hash (docs/spec/digests.md). It has
// defaults filled in, and no source.revision. normalize rewrites each value that may contain references; see shape.Normalize. If it is
// nil, references stay as authored.
func (u *AuthoredUnit) Normal(normalize func(n *document.Node, typed bool) (*document.Node, error)) (*document.Node, error) {
	spec, err := shape.Normalize(shapesOf(u.Kind).authored, u.Spec, normalize)
	if err != nil {
		return nil, err
	}
	if source := spec.Get("source"); !source.IsNull() {
		spec = spec.With("source", source.Without("revision"))
	}
	return spec, nil
}
