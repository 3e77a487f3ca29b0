package operation

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A RefusedError reports that the user did not confirm a preview, or could not be asked.
type RefusedError struct {
	// Begun is set if an earlier part of the run was confirmed and done.
	Begun bool
	// Cause is the answer, or why there was none.
	Cause error
	// Units are those that the question was about.
	Units []string
	// Changed and Deleted are those of them whose changes or deletions stay on the desired branch. Remedies say how to withdraw these.
	Changed, Deleted, Remedies []string
}

func (e *RefusedError) Error() string { return e.Cause.Error() + "; " + e.Consequence() }

// Consequence describes the state in which the refusal leaves the environment.
func (e *RefusedError) Consequence() string {
	const untouched = "no ref was moved and nothing was run"
	switch published := e.published(); {
	case published != "" && e.Begun:
		return published
	case published != "":
		return untouched + ", but " + published
	case e.Begun:
		return "previously approved work is published, and nothing further was started"
	}
	return untouched
}

// published describes the work that the next run will do, or returns "".
func (e *RefusedError) published() string {
	change, deletion := "the change of "+wording.Some(e.Changed, 10), "the deletion of "+wording.Some(e.Deleted, 10)
	switch {
	case len(e.Changed) > 0 && len(e.Deleted) > 0:
		return deletion + " and " + change + " are published, and the next run applies them"
	case len(e.Deleted) > 0:
		return deletion + " is published, and the next run applies it"
	case len(e.Changed) > 0:
		return change + " is published, and the next run applies it"
	}
	return ""
}

// Unwrap returns the cause.
func (e *RefusedError) Unwrap() error { return e.Cause }

// RefusedAtOnce reports whether an error is the refusal of a run's first question. Such a run must not even clean up after others.
func RefusedAtOnce(err error) bool {
	refused, ok := errors.AsType[*RefusedError](err)
	return ok && !refused.Begun
}
