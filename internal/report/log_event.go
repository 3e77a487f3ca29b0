package report

import (
	"fmt"
)

// A LogEvent is an event that renders as one line of the log. Callers supply the facts; the wording is in this package.
type LogEvent interface {
	Event
	note() Note
}

// ProblemOf returns an event as a finding for a run's report.
func ProblemOf(severity Severity, e LogEvent) Problem {
	return Problem{Severity: severity, Message: e.note().Text}
}

// NoteOf returns the log line of an event.
func NoteOf(e LogEvent) Note { return e.note() }

func notef(word, format string, arguments ...any) Note {
	return Note{Word: word, Text: fmt.Sprintf(format, arguments...)}
}
