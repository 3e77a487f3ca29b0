package driver

import "errors"

// ErrUninitialized marks the error of a call that failed while its tool loaded the source, and so before any plan.
var ErrUninitialized = errors.New("the source cannot be initialized")

// Uninitialized marks an error with ErrUninitialized, and keeps its message.
func Uninitialized(err error) error { return uninitializedError{err} }

type uninitializedError struct{ error }

func (e uninitializedError) Unwrap() error      { return e.error }
func (uninitializedError) Is(target error) bool { return target == ErrUninitialized }
