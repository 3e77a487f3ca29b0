package validation

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// CheckDriver returns an error for a value of a spec that would otherwise fail only when the driver runs.
func CheckDriver(drivers driver.Registry, u *resource.AuthoredUnit) error {
	err := driver.CheckOverrides(resource.SettingsOf(u.Spec))
	if err == nil {
		err = drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).Invalid
	}
	var problem *driver.Error
	if !errors.As(err, &problem) {
		return err
	}
	return u.ErrorAt(problem.Pointer, problem.Detail, problem.Fix)
}
