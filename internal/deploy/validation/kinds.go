package validation

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// What is right as a document and still not carried out by this program is told by validate already: a kind that apply
// refuses is a fault, one that apply takes and that no driver runs is warned of.

// carriedOut tells whether an apply takes a Unit of the kind.
func (v *validation) carriedOut(file string, data []byte) error {
	n, err := document.Decode(file, data)
	if err != nil {
		return err
	}
	name := n.Get("kind").Str()
	kind, _ := resource.UnitKindOf(name)
	line, column := KindPosition(n)
	switch {
	case kind.Materializes() && v.Drivers.Materializer(name) == nil:
		fault := desired.NotRendered(file, name)
		fault.Line, fault.Column = line, column
		return fault
	case v.Drivers[name] == nil:
		v.warn(&document.Error{File: file, Line: line, Column: column, Pointer: "/kind",
			Message: fmt.Sprintf("this version of gitopsctr has no driver for Units of kind %s: apply takes the Unit, but plan and converge fail on it", name),
			Fix:     "leave the Unit to a version that has one"})
	}
	return nil
}

// KindPosition is where a document says its kind, 0 when it is not known.
func KindPosition(n *document.Node) (line, column int32) {
	if kind := n.Get("kind"); kind != nil {
		return kind.Line, kind.Column
	}
	return 0, 0
}
