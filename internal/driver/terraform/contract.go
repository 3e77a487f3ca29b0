package terraform

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Capabilities implements driver.Driver.
func (*Driver) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true, ProposesChanges: true, Replaces: true, Claims: true, Stateful: true}
}

// Analyze implements driver.Driver.
func (d *Driver) Analyze(s driver.Subject) driver.Analysis {
	a := d.analyzeModule(s)
	a.StateFiles, a.StateLocation, a.Loads = settingsOf(s.Spec).BackendFiles, d.StateLocation, loads
	a.ExternalInputs = func() []driver.Part { return d.ExternalInputs(s) }
	a.Files = func() driver.FileUsage { return d.AnalyzeFiles(s) }
	a.DeclaresString = func(pointer string) bool { return d.DeclaresString(s, pointer) }
	return a
}

// loads reports whether a file in the root module is read automatically, or selects the tool or its providers.
func loads(name string) bool {
	switch name {
	case ".terraform.lock.hcl", ".terraform-version", ".opentofu-version", "terraform.tfvars", "terraform.tfvars.json":
		return true
	}
	for _, suffix := range []string{".tf", ".tf.json", ".tofu", ".tofu.json", ".auto.tfvars", ".auto.tfvars.json"} {
		if strings.HasSuffix(name, suffix) {
			return true
		}
	}
	return false
}
