package report

import (
	"cmp"
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Cause reduces a failure to its first line and the first error in the tool's output.
func Cause(failure string) string {
	lines := sanitize.Lines(strings.TrimSpace(failure))
	head := strings.TrimSuffix(strings.TrimSpace(lines[0]), ":")
	if len(lines) == 1 {
		return head
	}
	last := ""
	for _, line := range lines[1:] {
		if message, ok := wording.ToolError(line); ok {
			return head + ": " + message
		}
		if line = strings.TrimSpace(strings.TrimLeft(line, "│╷╵ ")); line != "" {
			last = line
		}
	}
	if strings.HasSuffix(strings.TrimSpace(lines[0]), ":") && last != "" {
		return head + ": " + last
	}
	return head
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

// Failure returns the error text of a failed Unit, or else its reason.
func (u UnitResult) Failure() string { return cmp.Or(u.Err, u.Reason.String()) }

// BlockedWord starts the error of a Blocked Unit.
const BlockedWord = "blocked"

// WithoutBlockedWord returns an error text without that start, for a place whose label says the same.
func WithoutBlockedWord(text string) string { return strings.TrimPrefix(text, BlockedWord+": ") }
