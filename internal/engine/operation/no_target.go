package operation

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
)

// A NoTargetError is the usage error of a rollback without a revision.
type NoTargetError struct {
	// Targets are the states that can be restored, newest first.
	Targets []releasenotes.Event
	// Listing continues the message. It introduces Table, which has the targets as text, or says that there are none.
	Listing, Table string
}

// MessageFor returns the error message with the name of the flag or input that takes the revision.
func (e *NoTargetError) MessageFor(option string) string {
	return "a rollback needs a target revision: " + option + e.Listing + strings.TrimRight(e.Table, "\n")
}

func (e *NoTargetError) Error() string {
	return e.MessageFor("--to, the input rollback-revision")
}

// Unwrap returns the error as a *UsageError.
func (e *NoTargetError) Unwrap() error { return &UsageError{Message: e.Error()} }
