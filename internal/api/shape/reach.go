package shape

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// CheckPointer returns an error if no document of this shape can have a value at the JSON Pointer.
func (s *Shape) CheckPointer(pointer string) error {
	tokens, err := document.ParsePointer(pointer)
	if err != nil {
		return err
	}
	at := []*Shape{s} // the possible shapes at the current token; a union has several
	for i, token := range tokens {
		var next []*Shape
		var known []string
		for _, s := range at {
			below, names := s.step(token)
			next = append(next, below...)
			known = append(known, names...)
		}
		if len(next) == 0 {
			return &document.PointerError{Pointer: pointer, Token: token, Index: i, Reason: nothingThere(known)}
		}
		at = next
	}
	return nil
}

// step returns the shapes that one pointer token can select. If the token selects nothing, known lists valid tokens for the error
// message.
func (s *Shape) step(token string) (below []*Shape, known []string) {
	switch s.Kind {
	case ObjectKind:
		f := s.Field(token)
		if f == nil || token == SchemaKey || f.Presence == IsDropped {
			return nil, s.FieldNames()
		}
		return []*Shape{f.Shape}, nil
	case TableKind:
		return []*Shape{s.Elem}, nil
	case ListKind:
		if _, isIndex := document.ListIndex(token); isIndex {
			return []*Shape{s.Elem}, nil
		}
		return nil, []string{"0"}
	case ValueKind, FreeKind, ResolvedKind, TemplateKind, BindingsKind:
		return []*Shape{AnyValue}, nil
	case TypedKind:
		return s.Elem.step(token)
	case UnionKind:
		for _, v := range s.Variants {
			more, names := v.Shape.step(token)
			below = append(below, more...)
			known = append(known, names...)
		}
	}
	return below, known
}

func nothingThere(known []string) string {
	if len(known) == 0 {
		return "there is nothing below that place"
	}
	slices.Sort(known)
	return "is not there; available keys: " + strings.Join(slices.Compact(known), ", ")
}
