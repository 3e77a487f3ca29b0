package resource

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// These functions check a JSON Pointer against the shape of a document that does not exist yet. They return a *document.PointerError that
// lists the valid names.

// CheckResultPointer checks a pointer into the Receipt's status.result, against the kind and, unless nil, the producer's spec.
func CheckResultPointer(kind string, spec *document.Node, pointer string) error {
	if err := shapesOf(kind).result.reach(pointer); err != nil {
		return err
	}
	if k := unitKindOf(kind); k != nil {
		return checkDeclared(k.checkResult, spec, pointer)
	}
	return nil
}

// CheckArtifactPointer is CheckResultPointer for an artifact.
func CheckArtifactPointer(gvk GVK, kind string, spec *document.Node, pointer string) error {
	shape, ok := artifactShapes[gvk.Kind]
	if !ok || gvk.APIVersion != ArtifactAPI {
		return fmt.Errorf("%s is not a supported artifact type", gvk)
	}
	if err := shape.reach(pointer); err != nil {
		return err
	}
	if k := unitKindOf(kind); k != nil {
		return checkDeclared(k.checkArtifact, spec, pointer)
	}
	return nil
}

func checkDeclared(check func(*document.Node, string, []string) error, spec *document.Node, pointer string) error {
	tokens, err := document.ParsePointer(pointer)
	if err != nil || len(tokens) == 0 || check == nil || spec == nil {
		return err
	}
	return check(spec, pointer, tokens)
}

// CheckSpecPointer checks a pointer into the desired spec of a Unit kind.
func CheckSpecPointer(kind, pointer string) error {
	return shapesOf(kind).desired.reach(pointer)
}

func (s *shape) reach(pointer string) error {
	tokens, err := document.ParsePointer(pointer)
	if err != nil {
		return err
	}
	at := []*shape{s} // more than one behind a union
	for i, token := range tokens {
		var next []*shape
		var known []string
		for _, s := range at {
			below, names := s.step(token)
			next, known = append(next, below...), append(known, names...)
		}
		if len(next) == 0 {
			return &document.PointerError{Pointer: pointer, Token: token, Index: i, Reason: nothingThere(known)}
		}
		at = next
	}
	return nil
}

// step returns the shapes that one token leads to, and the names that are known when it leads nowhere.
func (s *shape) step(token string) (below []*shape, known []string) {
	switch s.kind {
	case objectShape:
		f := s.field(token)
		if f == nil || token == schemaKey || f.presence == dropped {
			return nil, s.fieldNames()
		}
		return []*shape{f.shape}, nil
	case tableShape:
		return []*shape{s.elem}, nil
	case listShape:
		if isIndex(token) {
			return []*shape{s.elem}, nil
		}
		return nil, []string{"0"}
	case valueShape, freeShape, resolvedShape, templateShape, bindingsShape:
		return []*shape{anyValue}, nil
	case typedShape:
		return s.elem.step(token)
	case unionShape:
		for _, v := range s.variants {
			more, names := v.shape.step(token)
			below, known = append(below, more...), append(known, names...)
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

// isIndex reports whether a reference token can be a list index.
func isIndex(token string) bool {
	if token == "" || len(token) > 1 && token[0] == '0' {
		return false
	}
	return !strings.ContainsFunc(token, func(r rune) bool { return r < '0' || r > '9' })
}
