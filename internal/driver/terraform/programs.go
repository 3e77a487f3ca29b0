package terraform

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Programs implements driver.ProgramLister. It returns the tool that the Unit needs in PATH, or none if the Unit pins a version, which
// the driver can download.
func (d *Driver) Programs(s driver.Subject) driver.Programs {
	spec := document.As[spec](s.Spec)
	p, _ := d.tools.Requested(spec.Terraform.toolRequest(), s.Tree, path.Clean(spec.Source.Path)) // the driver reports an invalid pin when it runs
	if p.Version != "" {
		return driver.Programs{}
	}
	if p.Product == "" {
		return driver.Programs{DefaultTool: true}
	}
	return driver.Programs{Named: []driver.Program{{Name: string(p.Product)}}}
}
