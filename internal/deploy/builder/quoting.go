package builder

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// checkQuoting refuses unquoted values that YAML changes where the Unit's source expects a string: 1.30 would be deployed as "1.3".
// A value that is already desired remains a warning, so that environments which depend on it keep converging.
func (e Expansion) checkQuoting(ctx context.Context, state *observed.State) error {
	var errs []error
	for i := range e.Documents.Declarations {
		d := &e.Documents.Declarations[i]
		if d.Unit == nil || d.Unit.Source() == nil {
			continue
		}
		for _, scalar := range document.LossyScalars(d.Unit.Spec) {
			if keepsSpelling(scalar) {
				continue
			}
			if u := state.Unit(d.Name()); u != nil && hasValue(u.Spec, scalar) {
				continue
			}
			tree, err := e.builder.sourceOf(ctx, d)
			if err != nil {
				return err
			}
			if declares := e.builder.reader.Drivers.Analyze(d.Kind(), e.builder.subject(d, tree)).DeclaresString; declares != nil && declares(scalar.Pointer) {
				errs = append(errs, &document.Error{File: d.File, Line: scalar.Value.Line, Column: scalar.Value.Column,
					Pointer: d.Unit.At + "/spec" + scalar.Pointer,
					Message: fmt.Sprintf("%s declares a string, but YAML does not read unquoted %s as one, so %s would get a different value",
						d.Unit.Source().Path, scalar.Literal, d.Name()),
					Fix: fmt.Sprintf("write '%s'", scalar.Literal)})
			}
		}
	}
	return errors.Join(errs...)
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
