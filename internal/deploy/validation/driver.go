package validation

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// CheckDriver asks the Unit's driver for faults that would else show only when it runs (chapter G, 6).
func CheckDriver(drivers driver.Registry, file string, u *resource.AuthoredUnit) error {
	err := driver.CheckOverrides(resource.SettingsOf(u.Spec))
	if err == nil {
		err = drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).Invalid
	}
	var fault *driver.Error
	if !errors.As(err, &fault) {
		return err
	}
	line, column := u.Spec.Locate(fault.Pointer)
	return &document.Error{File: file, Line: line, Column: column, Pointer: "/spec" + fault.Pointer, Message: fault.Detail, Fix: fault.Fix}
}
