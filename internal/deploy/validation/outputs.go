package validation

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// undeclaredOutputs reports each fromOutput of a Unit whose producer's source is known to lack the output.
func (v *validation) undeclaredOutputs(environment string, u *resource.AuthoredUnit) error {
	var errs []error
	for _, use := range resource.OutputsRead(u.Kind, u.Spec) {
		producer := v.graphOf(cmp.Or(use.Output.Environment, environment)).units[use.Output.Unit]
		if producer == nil || !producer.Spec.Path("source", "revision").IsNull() {
			continue
		}
		declares := v.drivers.Analyze(producer.Kind, driver.Subject{Spec: producer.Spec, Tree: v.modules}).DeclaresOutput
		if declares != nil && !declares(use.Output.Name) {
			line, column := use.Node.Locate("/fromOutput/name")
			errs = append(errs, &document.Error{File: u.File, Line: line, Column: column, Pointer: u.At + "/spec" + use.At + "/fromOutput/name",
				Message: fmt.Sprintf("Unit %s declares no output %q", use.Output.Producer(), use.Output.Name),
				Fix:     "correct the name, or declare the output"})
		}
	}
	return errors.Join(errs...)
}
