package builder

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// runnable implements desired.Input.Runnable. A build calls it when the declaration d replaces an existing Unit, which must be deleted
// first. It returns an error if d has no driver or is certain to fail, so that the existing Unit is not deleted in vain.
//
// marked is set if the existing Unit is already marked for deletion. A broken source is then accepted: the deletion continues, and the
// source can still be fixed.
func (e Expansion) runnable(d *desired.Declaration, marked bool) error {
	if e.builder.reader.Drivers[d.Kind()] == nil {
		return validation.ErrorAtKind(d.File, d.Node,
			fmt.Sprintf("this version of gitopsctr has no driver for Units of kind %s, so the existing Unit is not replaced", d.Kind()),
			"keep the kind, or leave the Unit to a version that has a driver")
	}
	if d.Unit == nil {
		return nil
	}
	if broken := e.analysis.byUnit[d.Name()].Broken; broken != nil && !marked {
		return ownership.ErrorsAt(d.Unit, driver.Analysis{Errors: []*driver.Error{broken}})
	}
	return validation.CheckDriver(e.builder.reader.Drivers, d.Unit)
}

// checkBuiltIn refuses the first declaration whose driver is not part of this build.
func (r *Reader) checkBuiltIn(declarations []desired.Declaration) error {
	for i := range declarations {
		if err := validation.CheckBuiltIn(r.Drivers, declarations[i].File, declarations[i].Node); err != nil {
			return err
		}
	}
	return nil
}
