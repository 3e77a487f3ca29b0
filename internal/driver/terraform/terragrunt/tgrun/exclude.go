package tgrun

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Terragrunt evaluates an exclude block for run --all, whereas the driver runs one unit at a time, and so applies the block itself.
//
// A block that covers destroy but not apply protects the resources, so it refuses a teardown. One that covers apply only takes the unit out
// of the common run. The Unit overrides that, with a warning.

const leftOut = "An exclude block leaves this directory out of terragrunt run --all, but gitopsctr "

// ExcludeWarning returns the warning for the deployment of an excluded unit, or "".
func (c Config) ExcludeWarning() string {
	if !c.excludes("apply") {
		return ""
	}
	return leftOut + "deploys it because it has a Unit."
}

// CheckTeardown returns an error if an exclude block protects the unit, and a warning if it is only excluded. dir names it in the error.
func (c Config) CheckTeardown(dir string) (warning string, _ error) {
	if !c.excludes("destroy") {
		return "", nil
	}
	excludesSingleRun := isTrue(c.root.Path("exclude", "no_run"))
	if !c.excludes("apply") || excludesSingleRun {
		return "", &driver.Error{Op: "terragrunt destroy", Detail: "an exclude block protects " + dir + ", so nothing is destroyed",
			Fix: "to destroy it, set the block's if to false; behind a change gate, that change must be deployed before the deletion"}
	}
	return leftOut + "destroys its resources because its Unit is deleted.", nil
}

// excludes reports whether an exclude block keeps terragrunt run --all from running "apply" or "destroy" in the unit.
func (c Config) excludes(command string) bool {
	return isTrue(c.root.Path("exclude", "if")) && slices.ContainsFunc(c.root.Path("exclude", "actions").Strs(), func(action string) bool {
		return action == "all" || action == "all_except_output" || strings.EqualFold(action, command)
	})
}
