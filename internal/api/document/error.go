package document

import (
	"fmt"
	"strings"
)

// An Error is a problem in a document, with its position and remedy.
type Error struct {
	// File is the path as the user knows it: relative to the repository, or as given on the command line.
	File string
	// Line and Column are 1-based; 0 when unknown.
	Line, Column int32
	// Pointer is the JSON Pointer of the invalid value from the document's root; "" is the whole document.
	Pointer string
	// Message describes the problem, without a final full stop.
	Message string
	// Fix is the remedy, or "" if the message implies it.
	Fix string
}

// Error returns "file:line:column: /pointer: message; fix", omitting unknown parts.
func (e *Error) Error() string {
	var b strings.Builder
	if e.File != "" {
		b.WriteString(e.File)
		if e.Line > 0 {
			fmt.Fprintf(&b, ":%d", e.Line)
			if e.Column > 0 {
				fmt.Fprintf(&b, ":%d", e.Column)
			}
		}
		b.WriteString(": ")
	}
	if e.Pointer != "" {
		b.WriteString(e.Pointer + ": ")
	}
	b.WriteString(e.Message)
	if e.Fix != "" {
		b.WriteString("; " + e.Fix)
	}
	return b.String()
}

// Errors are all errors of one document, in document order; never empty.
type Errors []*Error

// Error joins the errors with line breaks.
func (e Errors) Error() string {
	parts := make([]string, len(e))
	for i, x := range e {
		parts[i] = x.Error()
	}
	return strings.Join(parts, "\n")
}

// Unwrap gives errors.As access to each error.
func (e Errors) Unwrap() []error {
	out := make([]error, len(e))
	for i, x := range e {
		out[i] = x
	}
	return out
}
