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
	// Units are those whose drivers the preview would have run.
	Units []string
	// Published are those of them whose changes stay on the desired branch, and Remedies say how to withdraw these. They are set only
	// with Begun.
	Published, Remedies []string
}

func (e *RefusedError) Error() string { return e.Cause.Error() + "; " + e.Consequence() }

// Consequence describes the state in which the refusal leaves the environment.
func (e *RefusedError) Consequence() string {
	switch {
	case len(e.Published) > 0:
		return "the change of " + wording.Some(e.Published, 10) + " is published, and the next run applies it"
	case e.Begun:
		return "previously approved work is published, and nothing further was started"
	}
	return "no ref was moved and nothing was run"
}

// Unwrap returns the cause.
func (e *RefusedError) Unwrap() error { return e.Cause }

// RefusedAtOnce reports whether an error is the refusal of a run's first question. Such a run must not even clean up after others.
func RefusedAtOnce(err error) bool {
	refused, ok := errors.AsType[*RefusedError](err)
	return ok && !refused.Begun
}
