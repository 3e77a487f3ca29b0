package terraform

import (
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
)

// Programs implements driver.ProgramLister. It returns the tool that the Unit needs in PATH, or none if the Unit pins a version, which
// the driver can download.
func (d *Driver) Programs(s driver.Subject) driver.Programs {
	spec := document.As[spec](s.Spec)
	programs := driver.Programs{Indirect: func() []driver.ProgramUse { return d.programUses(s.Tree, spec) }}
	if spec.Terraform.Terragrunt != nil {
		programs.Decrypted = func() []string {
			target := spec.Terraform.terragruntTarget(path.Clean(spec.Source.Path), spec.envByName())
			files, _ := target.DecryptedFiles(s.Tree) // the run warns of others
			return files
		}
	}
	p, _ := d.tools.Requested(spec.Terraform.toolRequest(), s.Tree, path.Clean(spec.Source.Path)) // the driver reports an invalid pin when it runs
	switch {
	case p.Version != "":
	case p.Product == "":
		programs.DefaultTool = true
	default:
		programs.Named = []driver.Program{{Name: string(p.Product)}}
	}
	return programs
}

// envByName returns spec.env by name.
func (s spec) envByName() map[string]string {
	env := map[string]string{}
	for _, v := range s.Env {
		env[v.Name] = v.Value
	}
	return env
}

// programUses returns the places that may start a program, in a Unit's root, its local modules and its Terragrunt files.
func (d *Driver) programUses(tree driver.Tree, spec spec) (uses []driver.ProgramUse) {
	dir := path.Clean(spec.Source.Path)
	if !fs.ValidPath(dir) {
		return nil
	}
	dir, exists := tree.Real(dir)
	if !exists {
		return nil
	}
	tofu := d.tools.ExpectsTofu(spec.Terraform.toolRequest(), tree, dir)
	modules := append([]string{dir}, d.modules.LocalModules(tree, dir, tofu)...)
	if spec.Terraform.Terragrunt != nil {
		uses, modules = tgconfig.NewReader(tree, &d.modules).ProgramUses(spec.Terraform.terragruntTarget(dir, spec.envByName()))
	}
	for _, module := range modules {
		uses = append(uses, d.modules.Module(tree, module, tofu).ProgramUses...)
	}
	return uses
}
