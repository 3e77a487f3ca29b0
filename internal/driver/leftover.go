package driver

import "errors"

// A Leftover describes files that a failed tool left for an operator, such as an unsaved state or a crash log.
type Leftover struct {
	// Files are the absolute paths of the kept files.
	Files []string
	// Next is the command that recovers from them.
	Next string
	// Blocks reports that the Unit must not run again before that.
	Blocks bool
	// State is the zero value if no file is a state that the driver can push.
	State UnsavedState
}

// LeftoverOf returns the Leftover of an error, or nil.
func LeftoverOf(err error) *Leftover {
	var failed *Error
	for errors.As(err, &failed) {
		if failed.Leftover != nil {
			return failed.Leftover
		}
		err = failed.Err
	}
	return nil
}
