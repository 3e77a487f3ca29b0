package report

import (
	"cmp"
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/excerpt"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Cause reduces a failure to its first line and the first error in the tool's output.
func Cause(failure string) string {
	head, output, _ := strings.Cut(strings.Join(sanitize.Lines(strings.TrimSpace(failure)), "\n"), "\n")
	head, quotes := strings.CutSuffix(strings.TrimSpace(head), ":")
	cause := excerpt.FirstError(output)
	if quotes {
		cause = excerpt.Cause(output)
	}
	if cause == "" {
		return head
	}
	return head + ": " + strings.TrimPrefix(cause, "Error: ")
}

// A BriefError is an error that quotes reasons, and so has other words for the brief output of a terminal.
type BriefError interface {
	error
	Brief() string
}

// BriefText returns the text of an error, with the brief words of a BriefError that it wraps.
func BriefText(err error) string {
	if brief, ok := errors.AsType[BriefError](err); ok {
		return strings.Replace(err.Error(), brief.Error(), brief.Brief(), 1)
	}
	return err.Error()
}

// FailureText returns the error text of a failed Unit, or else its reason.
func (u UnitResult) FailureText() string { return cmp.Or(u.Err, u.Reason.String()) }

// BlockedWord starts the error of a Blocked Unit.
const BlockedWord = "blocked"

// WithoutBlockedWord returns an error text without that start, for a place whose label says the same.
func WithoutBlockedWord(text string) string { return strings.TrimPrefix(text, BlockedWord+": ") }
