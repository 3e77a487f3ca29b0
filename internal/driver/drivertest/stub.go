// Package drivertest helps tests to implement driver.Driver.
package drivertest

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Stub is a driver for Terraform Units that supports nothing. Embed it and override the methods that a test needs.
type Stub struct{}

// Kind implements driver.Driver.
func (Stub) Kind() string { return "Terraform" }

// Capabilities implements driver.Driver.
func (Stub) Capabilities() driver.Capabilities { return driver.Capabilities{} }

// Analyze implements driver.Driver.
func (Stub) Analyze(driver.Subject) driver.Analysis { return driver.Analysis{} }

// Plan implements driver.Driver.
func (Stub) Plan(context.Context, driver.Unit) (driver.Plan, error) {
	return driver.Plan{}, driver.ErrUnsupported
}

// Reconcile implements driver.Driver.
func (Stub) Reconcile(context.Context, driver.Unit) (driver.Result, error) {
	return driver.Result{}, driver.ErrUnsupported
}
