package resource

import (
	"fmt"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// Ignored lists the fields of an authored Unit or Environment that are accepted but have no effect.
func Ignored(file string, n *document.Node) []*document.Error {
	kind := n.Get("kind").Str()
	switch {
	case n.Get("apiVersion").Str() == UnitAPI && unitKindOf(kind) != nil:
		return ignored(file, "", unitDocuments[kind].authored, n)
	case n.Get("apiVersion").Str() == CoreAPI && kind == "Environment":
		return append(ignored(file, "", environmentShape, n),
			ignored(file, "/metadata", environmentShape.Field("metadata").Shape, n.Get("metadata"))...)
	}
	return nil
}

// CheckPlacement refuses an Environment that asks for a change gate or policy outside spec, where it has no effect. DecodeEnvironment
// accepts such a document, because stored projection contexts and old commits may contain one.
func (e *Environment) CheckPlacement() error {
	for _, field := range Ignored(e.File, e.Document) {
		value, err := e.Document.At(field.Pointer)
		if err != nil {
			return err
		}
		if e.Policy == (Policy{}) && path.Base(field.Pointer) == "policy" && policyOf(value) != (Policy{}) {
			field.Message, field.Fix = "policy is outside spec, so it would not be enforced", "indent it under spec"
			return field
		}
		if e.ChangeGate == PullRequestGate {
			continue
		}
		isGate := strings.EqualFold(strings.TrimSpace(path.Base(field.Pointer)), "changeGate")
		if isGate && value.Str() != string(NoGate) || value.Get("changeGate").Str() == string(PullRequestGate) {
			field.Message = "changeGate is outside spec, so changes would be deployed without review"
			field.Fix = "indent it under spec with ordinary spaces"
			return field
		}
	}
	return nil
}

func ignored(file, pointer string, s *shape.Shape, n *document.Node) []*document.Error {
	if n == nil || n.Kind != document.Map {
		return nil
	}
	var out []*document.Error
	for _, f := range n.Fields() {
		if s.Field(f.Key) != nil || f.Key == "labels" || f.Key == "annotations" {
			continue
		}
		names := s.FieldNames()
		fix := "remove it; known here: " + strings.Join(names, ", ")
		if near := wording.Nearest(f.Key, names); near != "" {
			fix = fmt.Sprintf("did you mean %q?", near)
		}
		out = append(out, &document.Error{File: file, Line: f.Line, Column: f.Column, Pointer: pointer + "/" + document.PointerToken(f.Key),
			Message: fmt.Sprintf("the field %s means nothing here", shape.Quote(f.Key)), Fix: fix})
	}
	return out
}
