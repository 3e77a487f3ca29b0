// Package expression is the reference language of Unit specs: fromReceipt, fromArtifact, fromPromotion, fromEnvironment and
// fromParameter (docs/spec/units.md).
//
// Resolving has three outcomes: a value with the fingerprints of its evidence, a wait with reasons, or an error. The package does not
// access Git, files or drivers: evidence comes through a Lookup.
package expression

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Kind is the key that makes a mapping a reference.
type Kind string

// The kinds of reference.
const (
	FromReceipt     Kind = "fromReceipt"
	FromArtifact    Kind = "fromArtifact"
	FromPromotion   Kind = "fromPromotion"
	FromEnvironment Kind = "fromEnvironment"
	FromParameter   Kind = "fromParameter"
)

// fieldsOf lists the fields of each kind of reference, in the order in which they are written.
var fieldsOf = map[Kind][]string{
	FromReceipt:     {"environment", "unit", "pointer", "format", "dryFallback"},
	FromArtifact:    {"environment", "unit", "name", "apiVersion", "kind", "pointer", "format", "dryFallback"},
	FromPromotion:   {"unit", "artifact", "pointer", "dryFallback"},
	FromEnvironment: {"pointer"},
	FromParameter:   {"name"},
}

// requiredOf lists the required fields of each kind of reference.
var requiredOf = map[Kind][]string{
	FromReceipt:   {"unit"},
	FromArtifact:  {"unit", "name", "apiVersion", "kind"},
	FromParameter: {"name"},
}

// A Reference is one parsed expression.
type Reference struct {
	Kind Kind
	// Unit is the producer's qualified name, or ENVIRONMENT:NAME for a Unit of another environment. It is empty for a
	// fromPromotion that reads the Unit of the same name.
	Unit string
	// Name, APIVersion and ArtifactKind select an artifact. Name is also the parameter of fromParameter, and the optional
	// artifact of fromPromotion.
	Name, APIVersion, ArtifactKind string
	// Pointer selects a part of the value. HasPointer distinguishes an empty pointer from an absent one, which fromPromotion infers from
	// the reference's position.
	Pointer    string
	HasPointer bool
	// Format is the text in which each {} stands for the value, or "" if the field takes the value as it is.
	Format string
	// Fallback is dryFallback as authored, nil when there is none; an authored null is a Null node.
	Fallback *document.Node
	// At is the JSON Pointer of the expression below spec, for example /terraform/variables/api_url.
	At string
	// Node is the mapping that was parsed; its position is the expression's.
	Node *document.Node
}

// Overlaps reports whether the field that the reference fills is the one at a JSON Pointer, or lies above or below it.
func (r *Reference) Overlaps(pointer string) bool {
	return strings.HasPrefix(r.At+"/", pointer+"/") || strings.HasPrefix(pointer+"/", r.At+"/")
}

// ReadsProducer reports whether the reference reads a Unit's Receipt or artifact.
func (r *Reference) ReadsProducer() bool { return r.Kind == FromReceipt || r.Kind == FromArtifact }

// DeclaresStateRead reports whether the reference reads /applied of a Receipt. Such a reference passes no value that the consumer needs; it
// declares that the consumer reads the producer's Terraform state.
func (r *Reference) DeclaresStateRead() bool {
	return r.Kind == FromReceipt && strings.HasPrefix(r.Pointer+"/", "/applied/")
}

// String formats the reference for messages: "fromReceipt infrastructure /outputs/api_url".
func (r *Reference) String() string {
	parts := []string{string(r.Kind)}
	switch r.Kind {
	case FromArtifact:
		parts = append(parts, r.Unit+"/"+r.Name)
	case FromParameter:
		parts = append(parts, r.Name)
	default:
		if r.Unit != "" {
			parts = append(parts, r.Unit)
		}
		if r.Name != "" {
			parts = append(parts, "artifact", r.Name)
		}
	}
	if r.Pointer != "" {
		parts = append(parts, r.Pointer)
	}
	return strings.Join(parts, " ")
}

// Origin describes the referenced value for messages: "/outputs/api_url of the Receipt of Unit infrastructure". consumer is the name
// of the Unit that has the reference, and below is appended to the pointer.
func (r *Reference) Origin(consumer, below string) string {
	unit := r.Unit
	pointer := r.Pointer
	if r.Kind == FromPromotion {
		unit = cmp.Or(unit, consumer)
		if !r.HasPointer {
			pointer = r.At
		}
	}
	what := map[Kind]string{
		FromReceipt:     "the Receipt of Unit " + unit,
		FromArtifact:    "the artifact " + unit + "/" + r.Name,
		FromPromotion:   "the promoted Unit " + unit,
		FromEnvironment: "the Environment document",
		FromParameter:   "the parameter " + r.Name,
	}[r.Kind]
	if r.Kind == FromPromotion && r.Name != "" {
		what = "the artifact " + r.Name + " of " + what
	}
	if pointer+below == "" {
		return what
	}
	return pointer + below + " of " + what
}

// Parse parses a reference, including its fallbacks. It returns nil for plain data, and a *document.Error for an invalid reference.
func Parse(at string, n *document.Node) (*Reference, error) {
	kind := referenceKind(n)
	if kind == "" {
		return nil, nil
	}
	for _, f := range n.Fields() {
		if f.Key != string(kind) {
			return nil, errorAt(at, n, fmt.Sprintf("%s has the sibling key %q, but a reference must be the only key of its mapping", kind, f.Key),
				"move the other keys out of this mapping")
		}
	}
	target := n.Fields()[0].Value
	targetAt := at + "/" + string(kind)
	if target == nil || target.Kind != document.Map {
		return nil, errorAt(targetAt, orElse(target, n), fmt.Sprintf("%s must be a mapping, not %s", kind, kindOf(target)),
			"write its fields: "+strings.Join(fieldsOf[kind], ", "))
	}
	ref := &Reference{Kind: kind, At: at, Node: n}
	for _, f := range target.Fields() {
		if !slices.Contains(fieldsOf[kind], f.Key) {
			e := errorAt(targetAt+"/"+document.PointerToken(f.Key), f.Value, fmt.Sprintf("%s has no field %q", kind, f.Key),
				"its fields are "+strings.Join(fieldsOf[kind], ", "))
			if f.Line > 0 {
				e.Line, e.Column = f.Line, f.Column
			}
			return nil, e
		}
		if err := ref.set(targetAt, f); err != nil {
			return nil, err
		}
	}
	for _, name := range requiredOf[kind] {
		if !target.Has(name) {
			return nil, errorAt(targetAt, orElse(target, n), fmt.Sprintf("%s needs the field %q", kind, name), "")
		}
	}
	if target.Has("artifact") && !ref.HasPointer {
		return nil, errorAt(targetAt, target, `fromPromotion with an artifact needs the field "pointer"`, "add it, for example /images/main/uri")
	}
	if target.Has("dryFallback") && referenceKind(ref.Fallback) == "" && ref.Refuses(ref.Fallback) {
		return nil, errorAt(targetAt+"/dryFallback", orElse(ref.Fallback, target),
			"with format, dryFallback must be a string, a number or a boolean, not "+kindOf(ref.Fallback), "write the value that takes the place of {}")
	}
	ref.Unit = resource.ExternalName(target.Get("environment").Str(), ref.Unit)
	return ref, nil
}

// referenceKind returns the first reference key of n, or "" for plain data.
func referenceKind(n *document.Node) Kind {
	for i := range n.Fields() {
		if key := n.Fields()[i].Key; strings.HasPrefix(key, "from") && fieldsOf[Kind(key)] != nil {
			return Kind(key)
		}
	}
	return ""
}

// set validates one field of a reference and stores it in r.
func (r *Reference) set(at string, f document.Field) error {
	at += "/" + f.Key
	if f.Key == "dryFallback" {
		r.Fallback = f.Value
		if r.Fallback == nil {
			r.Fallback = document.NewNull()
		}
		return Walk(r.At, r.Fallback, func(*Reference) error { return nil }) // validates the references in the fallback
	}
	if f.Value == nil || f.Value.Kind != document.String {
		return errorAt(at, f.Value, fmt.Sprintf("%s must be a string, not %s", f.Key, kindOf(f.Value)), "quote the value")
	}
	text := f.Value.Text
	switch f.Key {
	case "environment":
		if resource.CheckName(text) != nil {
			return errorAt(at, f.Value, fmt.Sprintf("%q is not an environment name", text), "use lower-case letters, digits and '-'")
		}
	case "unit":
		r.Unit = text
		if resource.CheckQualifiedName(text) != nil {
			return errorAt(at, f.Value, fmt.Sprintf("%q is not a Unit name", text),
				"use lower-case letters, digits and '-', with '/' between a Stack and its Unit")
		}
	case "name", "artifact":
		r.Name = text
		if resource.CheckQualifiedName(text) != nil {
			return errorAt(at, f.Value, fmt.Sprintf("%q is not a name", text), "use lower-case letters, digits and '-'")
		}
	case "apiVersion":
		r.APIVersion = text
		if !strings.Contains(text, "/") {
			return errorAt(at, f.Value, fmt.Sprintf("%q is not an API version", text),
				"write group/version, for example artifact.gitopsctr.io/v1")
		}
	case "kind":
		r.ArtifactKind = text
		if !upperCamel.MatchString(text) {
			return errorAt(at, f.Value, fmt.Sprintf("%q is not a kind", text), "start with a capital letter, then letters and digits")
		}
	case "format":
		r.Format = text
		if !strings.Contains(text, resource.FormatSlot) {
			return errorAt(at, f.Value, "format has no {}", "write {} where the value belongs")
		}
	case "pointer":
		r.Pointer = text
		r.HasPointer = true
		if _, err := document.ParsePointer(text); err != nil {
			return errorAt(at, f.Value, err.Error(), "start with '/'; write '~' as '~0' and '/' inside a key as '~1'")
		}
	}
	return nil
}

// Walk calls visit for each reference in n, in document order, and stops at the first error. at is the JSON Pointer of n below spec.
// References inside a dryFallback are validated but not visited.
func Walk(at string, n *document.Node, visit func(*Reference) error) error {
	return walk([]string{at}, n, visit)
}

// walk implements Walk. It keeps the pointer as a list of tokens, and joins them only when it finds a reference.
func walk(at []string, n *document.Node, visit func(*Reference) error) error {
	if referenceKind(n) != "" {
		ref, err := Parse(strings.Join(at, "/"), n)
		if err != nil {
			return err
		}
		return visit(ref)
	}
	_, err := n.Rewritten(func(i int, child *document.Node) (*document.Node, error) {
		return child, walk(append(at, n.ChildToken(i)), child, visit)
	})
	return err
}

// errorAt returns an error at the position of n, which may be nil. at is its JSON Pointer below spec.
func errorAt(at string, n *document.Node, message, fix string) *document.Error {
	line, column := n.Position()
	return &document.Error{Line: line, Column: column, Pointer: "/spec" + at, Message: message, Fix: fix}
}

// orElse returns n if it has a source position, and otherwise other.
func orElse(n, other *document.Node) *document.Node {
	if n == nil || n.Line == 0 {
		return other
	}
	return n
}

func kindOf(n *document.Node) string {
	if n == nil {
		return document.Null.String()
	}
	return n.Kind.String()
}

// upperCamel matches the name of a kind, such as ContainerImages.
var upperCamel = regexp.MustCompile(`^[A-Z][A-Za-z0-9]*$`)
