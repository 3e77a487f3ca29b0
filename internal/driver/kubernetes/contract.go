package kubernetes

import (
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Capabilities implements driver.Driver.
func (*Driver) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true, ProposesChanges: true}
}

// Analyze implements driver.Driver.
func (d *Driver) Analyze(s driver.Subject) driver.Analysis {
	return driver.Analysis{Invalid: d.Check(s.Spec), ManualTeardown: !d.Destroys(s.Spec),
		ExternalInputs: func() []driver.Part { return d.ExternalInputs(s) }}
}
