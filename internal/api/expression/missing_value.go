package expression

import (
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A MissingValue is a reference whose pointer does not resolve in the Receipt or the Artifact of its producer, or whose format refuses
// the value there. Unlike other errors, it may end when the producer runs again.
type MissingValue struct {
	Reference *Reference
	// Err is a *document.Error that is located at the reference.
	Err error
}

// valueAt follows a pointer into evidence.
func valueAt(n *document.Node, pointer string) (*document.Node, error) {
	value, err := n.At(pointer)
	if problem, ok := errors.AsType[*document.PointerError](err); ok {
		return nil, &missingValueError{error: problem, fix: availableKeys(n, problem)}
	}
	return value, err
}

// A missingValueError reports evidence that lacks the value of a reference.
type missingValueError struct {
	error
	fix string
	// imported is set if the evidence is an Artifact of a promoted state, which never changes.
	imported bool
}

// availableKeys returns the remedy for a pointer: a list of the keys of the mapping in which it failed, or "" if it failed elsewhere. It
// never shows values.
func availableKeys(at *document.Node, e *document.PointerError) string {
	tokens, err := document.ParsePointer(e.Pointer)
	if err != nil || e.Index < 0 || e.Index >= len(tokens) {
		return ""
	}
	for _, token := range tokens[:e.Index] {
		if at, err = at.At("/" + document.PointerToken(token)); err != nil {
			return ""
		}
	}
	if at == nil || at.Kind != document.Map {
		return ""
	}
	if len(at.Fields()) == 0 {
		return "that mapping is empty"
	}
	const most = 12
	keys := at.Keys()
	if len(keys) > most {
		keys = append(keys[:most], "…")
	}
	return "available keys: " + strings.Join(keys, ", ")
}
