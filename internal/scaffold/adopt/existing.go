package adopt

import (
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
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

// Fit adds the tool, the variables and the outputs of the module at its source path to a new Terraform Unit. It chooses the tool as Propose
// does, and returns the notes on that choice. workflow is the path of the generated workflow, or "" if the forge runs none.
//
// It returns the Unit unchanged if it is of another kind, or if neither the module nor its tool is known.
func Fit(tree config.Tree, u scaffold.Unit, workflow string) (scaffold.Document, scaffold.Notes, error) {
	dir := path.Clean(u.SourcePath)
	finder := newRootFinder(tree, nil, nil)
	if u.Kind != "Terraform" || !finder.exists(dir) {
		return u, nil, nil
	}
	chooser, err := finder.toolChooser(workflow, workflow != "")
	if err != nil {
		return nil, nil, err
	}
	found := finder.rootsIn(dir)[0]
	choice := &instance{root: found, configuration: found.terragrunt}
	chooser.choose(choice)
	// The Unit has all files of the directory as inputs, and runs without Terragrunt.
	in := &instance{root: finder.root(dir), environment: u.Environment, name: u.Name, tool: choice.tool, version: choice.version}
	if !in.module.Complete && in.tool == "" {
		return u, nil, nil
	}
	in.completeVariables()
	return in.unit(), choice.remarks, nil
}
