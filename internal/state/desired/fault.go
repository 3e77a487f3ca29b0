package desired

import (
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Placed puts faults of a Unit's spec where the spec is written: for a Unit of a Stack, in the Unit template that it was made of.
func (d *Declaration) Placed(err error) error {
	if err == nil || d.Unit == nil || d.Unit.At == "" {
		return err
	}
	return Below(d.Unit.At, err)
}

// Below moves faults of a document to the place that it is made of, a JSON Pointer; those that are there already stay.
func Below(at string, err error) error {
	switch e := err.(type) { //nolint:errorlint // what wraps a fault has words of its own about it
	case *document.Error:
		if e == nil || strings.HasPrefix(e.Pointer, at) {
			return e
		}
		moved := *e
		moved.Pointer = at + e.Pointer
		return &moved
	case document.Errors:
		out := make(document.Errors, len(e))
		for i, fault := range e {
			moved := *fault
			if !strings.HasPrefix(fault.Pointer, at) {
				moved.Pointer = at + fault.Pointer
			}
			out[i] = &moved
		}
		return out
	case interface{ Unwrap() []error }:
		var all []error
		for _, one := range e.Unwrap() {
			all = append(all, Below(at, one))
		}
		return errors.Join(all...)
	}
	return err
}

// typeFault explains that resolved values do not fit the contract of the Unit's desired document. A value that came
// through a reference is wrong at two ends, and the error names both: the place of the reference in the authored document,
// and the place in the other document that the value was read from.
func (in *unitInput) typeFault(err error) error {
	var all document.Errors
	if !errors.As(err, &all) {
		return in.locate(err)
	}
	references := in.references()
	var out document.Errors
	for _, e := range all {
		placed := *e
		placed.File = in.doc.File
		placed.Line, placed.Column = in.doc.position(e.Pointer)
		if r, below := covering(references, e.Pointer); r != nil {
			placed.Message = fmt.Sprintf("%s: the value is %s", e.Message, in.origin(r, below))
			placed.Fix = "change that value, or reference another one"
		}
		out = append(out, &placed)
	}
	return out
}

// refuse tells whether the spec has values, read through references, that no desired document can hold since they look like
// references themselves (chapter B, 5.2). Written, the document could not be read, or would count as one that is not resolved yet, for
// ever (chapter D, 2.1). Only this Unit fails for it: the value is another Unit's doing.
func (in *unitInput) refuse(spec *document.Node) bool {
	if !resource.HasReferences(spec) {
		return false
	}
	references := in.references()
	var faults document.Errors
	var walk func(pointer string, n *document.Node)
	walk = func(pointer string, n *document.Node) {
		if n == nil {
			return
		}
		for i, item := range n.Items() {
			walk(fmt.Sprintf("%s/%d", pointer, i), item)
		}
		for i := range n.Fields() {
			f := &n.Fields()[i]
			at := pointer + "/" + document.PointerToken(f.Key)
			if !resource.IsReferenceKey(f.Key) {
				walk(at, f.Value)
				continue
			}
			r, below := covering(references, at)
			if r == nil {
				continue // authored: the decoder has told of it
			}
			if in.refusedBy == "" {
				in.refusedBy = refusedReason(r)
			}
			line, column := in.doc.position(at)
			faults = append(faults, &document.Error{File: in.doc.File, Line: line, Column: column, Pointer: at,
				Message: fmt.Sprintf("a desired document cannot hold the key %q: the value is %s", f.Key,
					in.origin(r, below)), Fix: "rename the key there, or read another value"})
		}
	}
	walk("/spec", spec)
	if len(faults) == 0 {
		return false
	}
	in.refused = faults
	return true
}

// refusedReason is what is stored for a Unit that reads such a value.
func refusedReason(r *expression.Reference) string {
	if r.Unit == "" {
		return "value cannot be stored"
	}
	return "value cannot be stored: " + r.Unit
}

// references are the outer references of the Unit, in document order.
func (in *unitInput) references() []*expression.Reference {
	var all []*expression.Reference
	for _, template := range in.doc.Unit.Templates() {
		_ = expression.Walk(template.Pointer, template.Node, func(r *expression.Reference) error { // parsed before
			all = append(all, r)
			return nil
		})
	}
	return all
}

// covering finds the reference that the value at pointer came through, and the rest of the pointer inside of that value.
func covering(references []*expression.Reference, pointer string) (r *expression.Reference, below string) {
	for _, r := range references {
		if below, ok := strings.CutPrefix(pointer, "/spec"+r.At); ok && (below == "" || below[0] == '/') {
			return r, below
		}
	}
	return nil, ""
}

// origin says where the value at a reference came from.
func (in *unitInput) origin(r *expression.Reference, below string) string {
	for _, fallback := range in.fallbacks {
		if fallback.At == r.At {
			return fmt.Sprintf("the dryFallback of %s", r)
		}
	}
	return r.Origin(in.name, below)
}
