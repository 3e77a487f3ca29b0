package expression

import (
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A MissingValue is a reference whose pointer does not resolve in the Receipt or the Artifact of its producer. Unlike other errors, it
// may end when the producer runs again.
type MissingValue struct {
	Reference *Reference
	// Err is a *document.Error that is located at the reference.
	Err error
}

// valueAt follows a pointer into evidence.
func valueAt(n *document.Node, pointer string) (*document.Node, error) {
	value, err := n.At(pointer)
	if problem, ok := errors.AsType[*document.PointerError](err); ok {
		return nil, &missingValueError{PointerError: problem, in: n}
	}
	return value, err
}

// A missingValueError reports a pointer that does not resolve in the evidence.
type missingValueError struct {
	*document.PointerError
	in *document.Node
	// imported is set if the evidence is an Artifact of a promoted state, which never changes.
	imported bool
}

// fix returns the remedy: a list of the keys of the mapping in which the pointer failed, or "" if it failed elsewhere. It never shows
// values.
func (e *missingValueError) fix() string {
	tokens, err := document.ParsePointer(e.Pointer)
	if err != nil || e.Index < 0 || e.Index >= len(tokens) {
		return ""
	}
	at := e.in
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
