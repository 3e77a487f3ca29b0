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
	if err := CheckBuiltIn(v.drivers, file, n); err != nil {
		return err
	}
	switch {
	case kind.Materializes() && v.drivers.Materializer(name) == nil:
		problem := desired.NotRendered(file, name)
		problem.Line, problem.Column = n.Get("kind").Position()
		return problem
	case v.drivers[name] == nil:
		v.problems.warn(ErrorAtKind(file, n,
			fmt.Sprintf("this version of gitopsctr has no driver for Units of kind %s: apply takes the Unit, but plan and converge fail on it", name),
			"leave the Unit to a version that has one"))
	}
	return nil
}

// CheckBuiltIn refuses the document of a Unit whose driver is not part of this build.
func CheckBuiltIn(drivers driver.Registry, file string, n *document.Node) error {
	var omitted *driver.OmittedError
	if !errors.As(drivers.CheckBuiltIn(n.Get("kind").Str()), &omitted) {
		return nil
	}
	return ErrorAtKind(file, n, omitted.Problem(), omitted.Remedy)
}

// ErrorAtKind returns an error at the field kind of a document.
func ErrorAtKind(file string, n *document.Node, message, fix string) *document.Error {
	line, column := n.Get("kind").Position()
	return &document.Error{File: file, Line: line, Column: column, Pointer: "/kind", Message: message, Fix: fix}
}
