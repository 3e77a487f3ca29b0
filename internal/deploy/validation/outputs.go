package validation

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// checkOutputs reports each fromOutput of a Unit whose producer's source is known to lack the output.
func (v *validation) checkOutputs(environment string, u *resource.AuthoredUnit) error {
	var errs []error
	for _, use := range resource.OutputsRead(u.Kind, u.Spec) {
		producer := v.graphOf(cmp.Or(use.Output.Environment, environment)).units[use.Output.Unit]
		if producer == nil {
			continue
		}
		line, column := use.Node.Locate("/fromOutput/name")
		finding := &document.Error{File: u.File, Line: line, Column: column, Pointer: u.At + "/spec" + use.At + "/fromOutput/name",
			Message: fmt.Sprintf("Unit %s declares no output %q", use.Output.Producer(), use.Output.Name),
			Fix:     "correct the name, or declare the output"}
		// An OutputReader reads outputs from the tool's state. With other drivers, only the outputs in the producer's Receipt can be read.
		if _, hasState := v.drivers[producer.Kind].(driver.OutputReader); !hasState && lacksInReceipt(producer, use.Output.Name) {
			finding.Fix = "correct the name, or add it to that Unit's observeOutputs, which are committed to Git"
			v.problems.warn(finding)
			continue
		}
		if producer.PinsRevision() {
			continue // a pinned source is not in this tree
		}
		declares := v.drivers.Analyze(producer.Kind, driver.Subject{Spec: producer.Spec, Tree: v.modules}).DeclaresOutput
		if declares != nil && !declares(use.Output.Name) {
			errs = append(errs, finding)
		}
	}
	return errors.Join(errs...)
}

// lacksInReceipt reports whether a Unit's Receipt records outputs, but can never have the given one.
func lacksInReceipt(u *resource.AuthoredUnit, output string) bool {
	return resource.CheckResultPointer(u.Kind, u.Spec, "/outputs") == nil &&
		resource.CheckResultPointer(u.Kind, u.Spec, "/outputs/"+document.PointerToken(output)) != nil
}
