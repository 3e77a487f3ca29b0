package builder

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// checkQuoting refuses unquoted values that YAML changes where the Unit's module or chart expects a string: 1.30 would be deployed as "1.3".
// A value that is already desired remains a warning, so that environments which depend on it keep converging.
func (e Expansion) checkQuoting(ctx context.Context, state *observed.State) error {
	drivers := e.builder.reader.Drivers
	var errs []error
	for i := range e.Documents.Declarations {
		d := &e.Documents.Declarations[i]
		if d.Unit == nil {
			continue
		}
		for _, scalar := range alteredScalars(d.Unit.Spec, drivers.Capabilities(d.Kind()).PrintsFloats) {
			if u := state.Unit(d.Name()); u != nil && hasValue(u.Spec, scalar) {
				continue
			}
			subject, declarer := driver.Subject{Spec: d.Unit.Spec}, "the chart" // only a published chart declares strings without a source
			if src := d.Unit.Source(); src != nil {
				tree, err := e.builder.sourceOf(ctx, d)
				if err != nil {
					return err
				}
				subject, declarer = e.builder.subject(d, tree), src.Path
			}
			if declares := drivers.Analyze(d.Kind(), subject).DeclaresString; declares != nil && declares(scalar.Pointer) {
				errs = append(errs, &document.Error{File: d.File, Line: scalar.Value.Line, Column: scalar.Value.Column,
					Pointer: d.Unit.At + "/spec" + scalar.Pointer,
					Message: fmt.Sprintf("%s declares a string, but YAML does not read unquoted %s as one, so %s would get a different value",
						declarer, scalar.Literal, d.Name()),
					Fix: fmt.Sprintf("write '%s'", scalar.Literal)})
			}
		}
	}
	return errors.Join(errs...)
}

// alteredScalars returns the unquoted values of a spec that a tool converts to another string than was written.
func alteredScalars(spec *document.Node, printsFloats bool) []document.LossyScalar {
	altered := document.LossyScalars(spec)
	if !printsFloats {
		return slices.DeleteFunc(altered, keepsSpelling)
	}
	for _, pointer := range spec.Find(getsExponent) {
		if !slices.ContainsFunc(altered, func(s document.LossyScalar) bool { return s.Pointer == pointer }) {
			value, _ := spec.At(pointer) // it was just found
			altered = append(altered, document.LossyScalar{Pointer: pointer, Literal: value.TextOrJSON(), Value: value})
		}
	}
	return altered
}

// getsExponent reports whether a value is a number that a Go template prints as other text, as 1234567 becomes 1.234567e+06.
func getsExponent(n *document.Node) bool {
	if n.Kind != document.Int && n.Kind != document.Float {
		return false
	}
	number, err := strconv.ParseFloat(n.TextOrJSON(), 64)
	return err == nil && fmt.Sprint(number) != n.TextOrJSON()
}

// hasValue reports whether a desired spec, which may be nil, already has the scalar's value in the same place.
func hasValue(spec *document.Node, scalar document.LossyScalar) bool {
	if spec == nil {
		return false
	}
	current, err := spec.At(scalar.Pointer)
	return err == nil && document.Equal(current, scalar.Value)
}

// keepsSpelling reports whether a number converts to the string that was written, as 0.00001 does.
func keepsSpelling(scalar document.LossyScalar) bool {
	number, err := strconv.ParseFloat(scalar.Literal, 64)
	return err == nil && strconv.FormatFloat(number, 'f', -1, 64) == scalar.Literal
}
