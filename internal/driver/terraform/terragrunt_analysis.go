package terraform

import (
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt"
)

// analyzeTerragrunt analyzes a Terragrunt unit. Its module is only complete once Terragrunt has generated its files, so variables
// and outputs are checked by the run.
func (a *analyzer) analyzeTerragrunt() driver.Analysis {
	out := driver.Analysis{Errors: missingFields(a.subject.Spec),
		Loads: func(name string) bool { return loads(name) || slices.Contains(terragrunt.ConfigFiles(), name) }}
	if a.dir = path.Clean(a.spec.Source.Path); a.subject.Tree == nil || !fs.ValidPath(a.dir) {
		return out
	}
	dir, exists := a.subject.Tree.Real(a.dir)
	if !exists {
		return out
	}
	a.dir = dir
	out.Errors = append(out.Errors, a.spec.Terraform.validate(a.subject.Tree, a.dir, a.spec.Prepare == nil)...)
	out.ExternalInputs = func() []driver.Part { return a.spec.Terraform.inputs(a.subject.Tree, a.dir) }
	out.Claim = a.directoryClaim()
	return out
}

// directoryClaim stands for a state that only Terragrunt can locate: equal settings in one directory lead to the same one.
func (a *analyzer) directoryClaim() *driver.Claim {
	env := slices.Sorted(slices.Values(a.spec.Terraform.withWorkspace(a.unitEnvironment())))
	return &driver.Claim{Key: fmt.Sprintf("terragrunt %q %q %q", a.subject.Environment, a.dir, env),
		Shown: "the state of the Terragrunt unit " + a.dir, Pointer: "/source/path"}
}
