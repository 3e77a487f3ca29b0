package adopt

import (
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// ExistingUnits lists the direct Terraform Units that a repository already has.
func ExistingUnits(tree *authored.Tree, layout scaffold.Layout) (existing []ExistingUnit) {
	environments, _ := fs.ReadDir(tree, layout.EnvironmentsPath) // absent before the first run
	for _, dir := range environments {
		existing = append(existing, Existing(dir.Name(), authored.Units(tree, authored.UnitsOf(layout.EnvironmentsPath, dir.Name())))...)
	}
	return existing
}

// Existing lists the Terraform Units among those of an environment, which are keyed by qualified name.
func Existing(environment string, units map[string]*resource.AuthoredUnit) (existing []ExistingUnit) {
	for _, name := range slices.Sorted(maps.Keys(units)) {
		if u := units[name]; u.Kind == "Terraform" {
			existing = append(existing, ExistingUnit{Environment: environment, Name: name,
				SourcePath: u.Spec.Path("source", "path").Str(), Spec: u.Spec, Outputs: u.Spec.Path("terraform", "observeOutputs").Strs()})
		}
	}
	return existing
}

// Fit adds the variables and outputs of the module at its source path to a new Terraform Unit. It returns the Unit unchanged if it
// is of another kind, or if the module is not readable.
func Fit(tree driver.Tree, u scaffold.Unit) scaffold.Document {
	dir := path.Clean(u.SourcePath)
	if _, exists := tree.Real(dir); u.Kind != "Terraform" || !exists {
		return u
	}
	r := newRepository(tree).root(dir)
	if !r.module.Complete {
		return u
	}
	in := &instance{root: r, environment: u.Environment, name: u.Name}
	if r.tofuDirs[r.dir] {
		in.tool = openTofuProgram
	}
	in.completeVariables()
	return in.unit()
}
