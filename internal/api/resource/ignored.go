package resource

import (
	"cmp"
	"fmt"
	"path"
	"reflect"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// Ignored lists the fields of an authored Unit or Environment that are accepted but have no effect.
func Ignored(file string, n *document.Node) []*document.Error {
	var out []*document.Error
	for _, f := range ignoredFields(file, n) {
		out = append(out, f.finding)
	}
	return out
}

// Misplaced lists the fields of Ignored that belong in spec, where they would have an effect.
func Misplaced(file string, n *document.Node) []*document.Error {
	var out []*document.Error
	for _, f := range ignoredFields(file, n) {
		if f.misplaced {
			out = append(out, f.finding)
		}
	}
	return out
}

// CheckPlacement refuses an Environment that asks for a change gate or policy outside spec, where it has no effect. DecodeEnvironment
// accepts such a document, because stored projection contexts and old commits may contain one.
func (e *Environment) CheckPlacement() error {
	for _, field := range Ignored(e.File, e.Document) {
		value, err := e.Document.At(field.Pointer)
		if err != nil {
			return err
		}
		setsPolicy := path.Base(field.Pointer) == "policy" && !reflect.DeepEqual(policyOf(value), DefaultPolicy())
		if setsPolicy && len(e.Document.Path("spec", "policy").Fields()) == 0 {
			field.Message = "policy is outside spec, so it would not be enforced"
			field.Fix = "indent it under spec"
			return field
		}
		if e.ChangeGate == PullRequestGate {
			continue // spec already sets the gate, so a stray one does no harm
		}
		isGate := strings.EqualFold(strings.TrimSpace(path.Base(field.Pointer)), "changeGate")
		setsGate := isGate && value.Str() != string(NoGate)
		containsGate := value.Get("changeGate").Str() == string(PullRequestGate)
		if setsGate || containsGate {
			field.Message = "changeGate is outside spec, so changes would be deployed without review"
			field.Fix = "indent it under spec with ordinary spaces"
			return field
		}
	}
	return nil
}

// An ignoredField is a field that a document accepts without declaring it. finding is the warning about it, and misplaced is set if the
// field would have an effect at another level.
type ignoredField struct {
	finding   *document.Error
	misplaced bool
}

func ignoredFields(file string, n *document.Node) []ignoredField {
	kind := n.Get("kind").Str()
	switch {
	case n.Get("apiVersion").Str() == UnitAPI && unitKindOf(kind) != nil:
		s := unitDocuments[kind].authored
		return openDocument{file, s, n}.ignored("", s, n)
	case n.Get("apiVersion").Str() == CoreAPI && kind == "Environment":
		doc := openDocument{file, environmentShape, n}
		return append(doc.ignored("", environmentShape, n), doc.ignored("/metadata", environmentShape.Field("metadata").Shape, n.Get("metadata"))...)
	}
	return nil
}

// An openDocument is a document whose shape accepts unknown fields.
type openDocument struct {
	file  string
	shape *shape.Shape
	node  *document.Node
}

// ignored returns the unknown fields of the mapping n, which is at a JSON Pointer.
func (d openDocument) ignored(pointer string, s *shape.Shape, n *document.Node) []ignoredField {
	var out []ignoredField
	for _, f := range n.Fields() {
		if s.Field(f.Key) != nil || f.Key == "labels" || f.Key == "annotations" {
			continue
		}
		finding := &document.Error{File: d.file, Line: f.Line, Column: f.Column, Pointer: pointer + "/" + document.PointerToken(f.Key)}
		place, found := shape.PlaceOf(d.shape, d.node, &f)
		misplaced := found && hasEffectAt(place, f.Value)
		if misplaced {
			finding.Message = fmt.Sprintf("the field %s is on the wrong level, where it has no effect", shape.Quote(f.Key))
			finding.Fix = place.Remedy()
		} else {
			finding.Message = fmt.Sprintf("the field %s means nothing here", shape.Quote(f.Key))
			finding.Fix = unknownFieldFix(f.Key, s.FieldNames())
		}
		out = append(out, ignoredField{finding, misplaced})
	}
	return out
}

// hasEffectAt reports whether a misplaced value would have an effect if it were moved to place.
func hasEffectAt(place shape.Place, value *document.Node) bool {
	isCollection := value.Kind == document.Map || value.Kind == document.List
	isEmpty := isCollection && len(value.Fields())+len(value.Items()) == 0
	if isEmpty || value.IsNull() || document.Equal(place.Field.Fallback, value) {
		return false
	}
	if place.Field.Name == "name" { // a copy of metadata.name
		return false
	}
	// Fields below the first level of spec have common names such as type, which a user may also have chosen for a note. Such a field counts
	// as misplaced only if its value is valid at that place.
	inSpec := len(place.Path) == 1
	return inSpec || shape.Check("", "", place.Field.Shape, value) == nil
}

func unknownFieldFix(name string, known []string) string {
	return cmp.Or(shape.SwitchAdvice(name), wording.Suggestion(wording.Nearest(name, known)), "remove it; known here: "+strings.Join(known, ", "))
}
