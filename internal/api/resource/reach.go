package resource

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// These functions check a JSON Pointer against the shape of a document that does not exist yet. They return a *document.PointerError that
// lists the valid names.

// CheckResultPointer checks that a pointer can exist in status.result of a Receipt of the given Unit kind. spec is the producer's spec,
// or nil. With a spec, it also checks the names that the spec declares: /outputs/id needs id in observeOutputs.
func CheckResultPointer(kind string, spec *document.Node, pointer string) error {
	if err := shapesOf(kind).result.CheckPointer(pointer); err != nil {
		return err
	}
	k, _ := UnitKindOf(kind)
	return checkDeclared(k.checkResult, spec, pointer)
}

// CheckArtifactPointer is CheckResultPointer for an artifact.
func CheckArtifactPointer(gvk GVK, kind string, spec *document.Node, pointer string) error {
	artifact, ok := artifactShapes[gvk.Kind]
	if !ok || gvk.APIVersion != ArtifactAPI {
		return fmt.Errorf("%s is not a supported artifact type", gvk)
	}
	if gvk.Kind == "ContainerImages" && imageField.MatchString(pointer) {
		artifact = imageFieldsShape()
	}
	if err := artifact.CheckPointer(pointer); err != nil {
		return err
	}
	k, _ := UnitKindOf(kind)
	return checkDeclared(k.checkArtifact, spec, pointer)
}

// checkDeclared runs a kind's own check of a pointer, unless there is no check or spec, or the pointer is empty.
func checkDeclared(check func(*document.Node, string, []string) error, spec *document.Node, pointer string) error {
	tokens, err := document.ParsePointer(pointer)
	if err != nil {
		return err
	}
	if len(tokens) == 0 || check == nil || spec == nil {
		return nil
	}
	return check(spec, pointer, tokens)
}

// An UnobservedOutputError reports a pointer into an output that the producer's observeOutputs lacks.
type UnobservedOutputError struct {
	Err    error
	Output string
}

func (e *UnobservedOutputError) Error() string { return e.Err.Error() }
func (e *UnobservedOutputError) Unwrap() error { return e.Err }

// checkObserved checks a pointer into a result against the outputs that the Unit observes.
func checkObserved(pointer string, tokens, observed []string) error {
	err := declared(pointer, tokens, observed, "the Unit does not observe this output; its observeOutputs are")
	if err == nil || tokens[0] != "outputs" {
		return nil
	}
	return &UnobservedOutputError{Err: err, Output: tokens[1]}
}

// CheckSpecPointer checks a pointer into the desired spec of a Unit kind.
func CheckSpecPointer(kind, pointer string) error {
	return shapesOf(kind).desired.CheckPointer(pointer)
}
