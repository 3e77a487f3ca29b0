package terraform

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

// checkExclude applies Terragrunt's exclude block. Terragrunt evaluates it for run --all, whereas the driver runs one unit at a time.
//
// A block that covers destroy but not apply protects the resources, so it refuses a teardown. One that covers apply only takes the unit out
// of the common run. The Unit overrides that, with a warning.
func (s *session) checkExclude(p purpose, rendered tgrun.Config) error {
	const leftOut = "An exclude block leaves this directory out of terragrunt run --all, but gitopsctr "
	deploys := p == previewing || p == deploying
	if deploys && rendered.Excludes("apply") {
		s.warned.add(leftOut + "deploys it because it has a Unit.")
	}
	if p != destroying || !rendered.Excludes("destroy") {
		return nil
	}
	if !rendered.Excludes("apply") || rendered.NoRun() {
		return &driver.Error{Op: "terragrunt destroy",
			Detail: "an exclude block protects " + path.Join(s.spec.Source.Path, s.spec.Terraform.generatedUnit()) + ", so nothing is destroyed",
			Fix:    "to destroy it, set the block's if to false; behind a change gate, that change must be deployed before the deletion"}
	}
	const warning = leftOut + "destroys its resources because its Unit is deleted."
	s.warned.add(warning)
	s.cli.note(warning) // only the preview of a teardown returns warnings
	return nil
}
