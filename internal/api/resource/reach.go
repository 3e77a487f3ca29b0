package resource

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// These functions check a JSON Pointer against the shape of a document that does not exist yet. They return a *document.PointerError that
// lists the valid names.

// CheckResultPointer checks a pointer into the Receipt's status.result, against the kind and, unless nil, the producer's spec.
func CheckResultPointer(kind string, spec *document.Node, pointer string) error {
	if err := shapesOf(kind).result.Reach(pointer); err != nil {
		return err
	}
	if k := unitKindOf(kind); k != nil {
		return checkDeclared(k.checkResult, spec, pointer)
	}
	return nil
}

// CheckArtifactPointer is CheckResultPointer for an artifact.
func CheckArtifactPointer(gvk GVK, kind string, spec *document.Node, pointer string) error {
	artifact, ok := artifactShapes[gvk.Kind]
	if !ok || gvk.APIVersion != ArtifactAPI {
		return fmt.Errorf("%s is not a supported artifact type", gvk)
	}
	if err := artifact.Reach(pointer); err != nil {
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
	return shapesOf(kind).desired.Reach(pointer)
}
