package desired

import (
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// Locate adds the position of the declaration to an error about one of its references.
func (d *Declaration) Locate(err error) error { return d.Placed(newUnitInput(d).locate(err)) }

// Placed moves the errors of a Stack's Unit to their position in the StackTemplate.
func (d *Declaration) Placed(err error) error {
	if d.Unit == nil {
		return err
	}
	return d.Unit.LocateErrors(err)
}

// typeError rewrites the errors for resolved values of the wrong type, so that each names the reference and where its value came
// from.
func (in *unitInput) typeError(err error) error {
	var all document.Errors
	if !errors.As(err, &all) {
		return in.locate(err)
	}
	var out document.Errors
	for _, e := range all {
		placed := *e
		placed.File = in.doc.File
		placed.Line, placed.Column = in.doc.position(e.Pointer)
		if r, below := referenceAt(in.references, e.Pointer); r != nil {
			placed.Message = fmt.Sprintf("%s: the value is %s", e.Message, in.origin(r, below))
			placed.Fix = "change that value, or reference another one"
		}
		out = append(out, &placed)
	}
	return out
}

// refuse records resolved values that look like references, and reports whether there are any. A desired document with such a value
// would be unreadable or wait forever.
func (in *unitInput) refuse(spec *document.Node) bool {
	if !shape.HasReferences(spec) {
		return false
	}
	var errs document.Errors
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
			if !shape.IsReferenceKey(f.Key) {
				walk(at, f.Value)
				continue
			}
			ref, below := referenceAt(in.references, at)
			if ref == nil {
				continue // the decoder reports authored keys
			}
			if in.refusedReason == "" {
				in.refusedReason = refusedReason(ref)
			}
			line, column := in.doc.position(at)
			errs = append(errs, &document.Error{File: in.doc.File, Line: line, Column: column, Pointer: at,
				Message: fmt.Sprintf("a desired document cannot hold the key %q: the value is %s", f.Key,
					in.origin(ref, below)), Fix: "rename the key there, or read another value"})
		}
	}
	walk("/spec", spec)
	if len(errs) == 0 {
		return false
	}
	in.refused = errs
	return true
}

// refusedReason returns the reason to store for a refused value.
func refusedReason(r *expression.Reference) string {
	if r.Unit == "" {
		return "value cannot be stored"
	}
	return "value cannot be stored: " + r.Unit
}

// referenceAt returns the reference that supplied the value at pointer, and the remaining pointer within that value.
func referenceAt(references []*expression.Reference, pointer string) (r *expression.Reference, below string) {
	for _, r := range references {
		if below, ok := strings.CutPrefix(pointer, "/spec"+r.At); ok && (below == "" || below[0] == '/') {
			return r, below
		}
	}
	return nil, ""
}

// origin describes the source of a resolved value.
func (in *unitInput) origin(r *expression.Reference, below string) string {
	for _, fallback := range in.fallbacks {
		if fallback.At == r.At {
			return fmt.Sprintf("the dryFallback of %s", r)
		}
	}
	return r.Origin(in.name, below)
}

// JoinDistinct joins errors without duplicates. Every Stack of a template repeats the template's errors.
func JoinDistinct(errs ...error) error {
	var out []error
	seen := map[string]bool{}
	var add func(err error)
	add = func(err error) {
		if several, ok := err.(interface{ Unwrap() []error }); ok {
			for _, one := range several.Unwrap() {
				add(one)
			}
		} else if text := err.Error(); !seen[text] {
			seen[text] = true
			out = append(out, err)
		}
	}
	for _, err := range errs {
		if err != nil {
			add(err)
		}
	}
	return errors.Join(out...)
}
