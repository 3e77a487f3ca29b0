package planerrors

import (
	"errors"
)

// Final marks an error as one that the deployment will have too, whatever the Unit's producers bring. It sets driver.Plan.FailsAnyway.
func Final(err error) error { return finalError{err} }

// IsFinal reports whether an error has the mark of Final.
func IsFinal(err error) bool { return errors.As(err, new(finalError)) }

// Excused returns the error that Final has marked, or err itself if it has no mark.
func Excused(err error) error {
	if final, found := errors.AsType[finalError](err); found {
		return final.error
	}
	return err
}

type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }
