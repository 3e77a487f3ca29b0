package driver

import "errors"

// A withheldError has the lines of a tool's output that its error must not quote; see excerpt.Builder.Withheld.
type withheldError struct {
	error
	output string
}

func (e withheldError) Unwrap() error { return e.error }

// WithheldOutput returns the commands and the suppressed output of the provisioners in the error of a Command, or "". The text may have
// secrets, so it serves only to match the user's retry rules.
func WithheldOutput(err error) string {
	withheld, _ := errors.AsType[withheldError](err)
	return withheld.output
}
