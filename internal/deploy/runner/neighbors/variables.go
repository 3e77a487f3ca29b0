package neighbors

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// SecretsOfOthers implements driver.Neighborhood. A job may have a Unit's secrets as soon as Git has its document, and one job may
// deploy several environments. So all documents of the Project count beside the published ones, except those of the run's own Unit.
func (f finder) SecretsOfOthers() (variables []string) {
	add := func(name, kind string, spec *document.Node) {
		if name == f.Unit.Name || kind == "" {
			return
		}
		for _, use := range resource.SecretsOf(kind, spec) {
			if use.Variable != "" {
				variables = append(variables, use.Variable)
			}
		}
	}
	state := f.View.State
	for _, name := range slices.Concat(state.Names(), state.Blocks.Units()) {
		if u := state.Unit(name); u != nil {
			add(name, u.Kind, u.Spec)
		}
		kind, spec := f.declared(state, name)
		add(name, kind, spec)
	}
	for _, u := range f.projectUnits() {
		add(u.QualifiedName(), u.Kind, u.Spec)
	}
	return variables
}

// projectUnitsIn returns the valid Units that a tree defines for any environment. A template from another repository is known only if
// the view has a copy.
func projectUnitsIn(tree *authored.Tree, view *environment.View) (units []environment.AuthoredUnit) {
	reader := environment.AuthoredReader{Tree: tree, Project: view.Project, Stored: view.State.Roots.All}
	names, _ := environment.Names(tree, view.Project) // none after an error
	for _, name := range names {
		env, _, err := environment.Load(tree, view.Project, name)
		if err != nil { // runs on that environment report it
			env = &resource.Environment{Name: name}
		}
		units = append(units, reader.Read(env).Units...)
	}
	return units
}
