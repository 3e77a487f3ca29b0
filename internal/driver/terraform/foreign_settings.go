package terraform

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// ignores implements driver.Analysis.Ignores for a plain root module.
func (a *analyzer) ignores(file string) bool {
	if a.subject.Tree == nil || (path.Dir(file) == a.dir && loads(path.Base(file))) {
		return false
	}
	passesFile := func(entry string) bool {
		return strings.HasPrefix(entry, "TF_CLI_ARGS") && strings.Contains(entry, path.Base(file))
	}
	if slices.ContainsFunc(a.environ(), passesFile) {
		return false
	}
	for _, dir := range append([]string{a.dir}, a.driver.modules.LocalModules(a.subject.Tree, a.dir, a.tofu)...) {
		if m := a.module(dir); !m.Complete || slices.ContainsFunc(m.ProgramUses, config.MayReadSource) {
			return false
		}
	}
	return !config.MayRead(a.subject.Tree, a.dir, a.stringVariables(), a.spec.Terraform.VarFiles, file)
}
