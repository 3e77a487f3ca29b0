package validation

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// checkWorkflow warns about the secrets that the generated workflow cannot pass to the environments' jobs. It reports each variable once,
// at its first use.
func (v *validation) checkWorkflow(environments []string) {
	file, text := v.scaffolding.FindWorkflow(v.tree, v.tree.Home())
	if file == "" {
		return
	}
	reported := map[string]bool{}
	for _, env := range environments {
		uses := firstSecretUses(v.graphOf(env).units)
		for _, variable := range v.scaffolding.UnnamedVariables(text, env, slices.Sorted(maps.Keys(uses))) {
			if reported[variable] {
				continue
			}
			reported[variable] = true
			warning := uses[variable]
			warning.Message = fmt.Sprintf("%s does not pass the secret %s to its jobs", file, variable)
			warning.Fix = "update it with gitopsctr create workflow --force; if the runner or a step sets the variable, name it in a comment there"
			v.problems.warn(&warning)
		}
	}
}

// firstSecretUses returns the position at which the Units first read each variable of the job as a secret.
func firstSecretUses(units map[string]*resource.AuthoredUnit) map[string]document.Error {
	uses := map[string]document.Error{}
	for _, name := range slices.Sorted(maps.Keys(units)) {
		u := units[name]
		for _, use := range resource.SecretsOf(u.Kind, u.Spec) {
			if _, known := uses[use.Variable]; use.Variable != "" && !known {
				uses[use.Variable] = *u.ErrorAt(use.At, "", "")
			}
		}
	}
	return uses
}
