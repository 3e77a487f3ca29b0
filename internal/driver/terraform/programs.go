package terraform

import (
	"cmp"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// Programs implements driver.ProgramLister. It returns the tool that the Unit needs in PATH, or none if the Unit pins a version, which
// the driver can download. A Unit that names no tool gets OpenTofu, as in the container image.
func (d *Driver) Programs(s driver.Subject) driver.Programs {
	spec := document.As[spec](s.Spec)
	p, _ := d.tools.Requested(spec.Terraform.toolRequest(), s.Tree, path.Clean(spec.Source.Path)) // the driver reports an invalid pin when it runs
	if p.Version != "" {
		return driver.Programs{}
	}
	return driver.Programs{Named: []driver.Program{{Name: string(cmp.Or(p.Product, tools.OpenTofu))}}}
}
