package validation

import (
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// checkKind refuses a kind that apply refuses, and warns about a kind without a driver.
func (v *validation) checkKind(file string, n *document.Node) error {
	name := n.Get("kind").Str()
	kind, _ := resource.UnitKindOf(name)
	line, column := KindPosition(n)
	if err := CheckBuiltIn(v.drivers, file, n); err != nil {
		return err
	}
	switch {
	case kind.Materializes() && v.drivers.Materializer(name) == nil:
		problem := desired.NotRendered(file, name)
		problem.Line, problem.Column = line, column
		return problem
	case v.drivers[name] == nil:
		v.problems.warn(&document.Error{File: file, Line: line, Column: column, Pointer: "/kind",
			Message: fmt.Sprintf("this version of gitopsctr has no driver for Units of kind %s: apply takes the Unit, but plan and converge fail on it", name),
			Fix:     "leave the Unit to a version that has one"})
	}
	return nil
}

// CheckBuiltIn refuses the document of a Unit whose driver is not part of this build.
func CheckBuiltIn(drivers driver.Registry, file string, n *document.Node) error {
	var omitted *driver.OmittedError
	if !errors.As(drivers.CheckBuiltIn(n.Get("kind").Str()), &omitted) {
		return nil
	}
	line, column := KindPosition(n)
	return &document.Error{File: file, Line: line, Column: column, Pointer: "/kind", Message: omitted.Problem(), Fix: omitted.Remedy}
}

// KindPosition returns the position of a document's kind, or zeros.
func KindPosition(n *document.Node) (line, column int32) { return n.Get("kind").Position() }
