package desired

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A unitError is an error in the document of one Unit. It unwraps like a join of that one error, so reports show it unchanged.
type unitError struct {
	error
	unit string
}

func (e unitError) Unwrap() []error { return []error{e.error} }

// InUnit attributes an error to a Unit, if it has a position in a document. Any other error, such as a failed fetch, concerns the whole
// run, and is returned as it is.
func InUnit(unit string, err error) error {
	if !errors.As(err, new(*document.Error)) {
		return err
	}
	return unitError{err, unit}
}

// ErrorsByUnit returns the results of InUnit that an error joins. Call it before JoinDistinct, which removes the attribution.
func ErrorsByUnit(err error) map[string]error {
	byUnit := map[string]error{}
	switch e := err.(type) { //nolint:errorlint // it walks the joins itself
	case unitError:
		byUnit[e.unit] = e.error
	case interface{ Unwrap() []error }:
		for _, part := range e.Unwrap() {
			for unit, own := range ErrorsByUnit(part) {
				byUnit[unit] = errors.Join(byUnit[unit], own)
			}
		}
	}
	return byUnit
}
