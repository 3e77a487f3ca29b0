package runner

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// declaresVariable reports whether a Unit of a task's environment names a variable. Units that wait or are not yet published count too.
func (w *Session) declaresVariable(t Task, variable string) bool {
	state := t.view.State
	names := slices.Concat(state.Names(), state.Blocks.Units(), slices.Collect(maps.Keys(w.authoredUnits())))
	return slices.ContainsFunc(names, func(name string) bool {
		if u := state.Unit(name); u != nil {
			return namesVariable(u.Kind, u.Spec, variable)
		}
		kind, spec := w.declared(t, state, name)
		return kind != "" && namesVariable(kind, spec, variable)
	})
}

// namesVariable reports whether a spec sets a variable, or has it as the source of a secret.
func namesVariable(kind string, spec *document.Node, variable string) bool {
	if spec.Get("env").Has(variable) || spec.Get("secretEnv").Has(variable) {
		return true
	}
	return slices.ContainsFunc(resource.SecretsOf(kind, spec), func(use resource.SecretUse) bool { return use.Variable == variable })
}
