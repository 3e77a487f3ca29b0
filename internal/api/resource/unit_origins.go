package resource

import (
	"errors"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// An Origin says where a value in a Stack's Unit comes from, such as a parameter or an override.
type Origin struct {
	// Pointer locates the value in the StackTemplate, and Text describes its origin for error messages.
	Pointer, Text string
	// Shallow limits the origin to the mapping at Pointer, without its values.
	Shallow bool
}

// ErrorAt returns an error at a JSON Pointer below the Unit's spec. For a Stack's Unit, it points into the StackTemplate.
func (u *AuthoredUnit) ErrorAt(pointer, message, fix string) *document.Error {
	line, column := u.Spec.Locate(pointer)
	return &document.Error{File: u.File, Line: line, Column: column, Pointer: u.At + "/spec" + pointer, Message: message, Fix: fix}
}

// LocateErrors rewrites the errors of a Stack's Unit so that they point into the StackTemplate and name the origins of the invalid values.
// For other Units it returns err unchanged.
func (u *AuthoredUnit) LocateErrors(err error) error {
	if u.At == "" {
		return err
	}
	switch e := err.(type) { //nolint:errorlint // a wrapping error keeps its own message
	case *document.Error:
		return u.place(e)
	case document.Errors:
		out := make(document.Errors, len(e))
		for i, problem := range e {
			out[i] = u.place(problem)
		}
		return out
	case interface{ Unwrap() []error }:
		var all []error
		for _, one := range e.Unwrap() {
			all = append(all, u.LocateErrors(one))
		}
		return errors.Join(all...)
	}
	return err
}

// place returns a copy of e that points into the StackTemplate and names the origin of the value. Placing an error twice changes nothing.
func (u *AuthoredUnit) place(e *document.Error) *document.Error {
	if e == nil {
		return nil
	}
	placed := *e
	if !strings.HasPrefix(e.Pointer, u.At) {
		placed.Pointer = u.At + e.Pointer
	}
	if note := u.originOf(placed.Pointer); !strings.HasSuffix(e.Message, note) {
		placed.Message += note
	}
	return &placed
}

// originOf returns the suffix for a message about the value at a pointer, such as " (with the name of the Stack web)". It is "" for the
// template's own text.
//
// If origins at several pointers cover the value, the pointer that was recorded last wins. That pointer may have several origins, for
// example a string into which two parameters were interpolated.
func (u *AuthoredUnit) originOf(pointer string) string {
	var texts []string
	last := ""
	for _, o := range u.Origins {
		covers := o.Pointer == pointer || (!o.Shallow && strings.HasPrefix(pointer, o.Pointer+"/"))
		if !covers {
			continue
		}
		if o.Pointer != last {
			texts = nil
			last = o.Pointer
		}
		if !slices.Contains(texts, o.Text) {
			texts = append(texts, o.Text)
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return " (with " + strings.Join(texts, " and ") + ")"
}
