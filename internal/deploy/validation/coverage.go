package validation

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/adopt"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// checkCoverage warns about the parts of a Terraform repository that no Unit covers, such as a new directory. It reads all environments,
// and reports on the Units of the selected ones. A Project without Terraform Units gets no warning. isAdded is that of a Deployment.
func (v *validation) checkCoverage(selected []string, isAdded func(file string) bool) {
	if v.problems.errors > 0 { // an invalid document may be the one that covers a directory
		return
	}
	names, _ := environment.Names(v.tree, v.project) // reported where the environments are listed
	c := adopt.Coverage{Project: v.project.Project, Environments: names, IsAdded: isAdded}
	for _, env := range names {
		g := v.graphOf(env)
		if slices.ContainsFunc(g.stacks, func(stack string) bool { return g.unexpanded[stack] }) {
			c.Unexpanded = append(c.Unexpanded, env)
		}
		inventory := Inventory{&resource.Environment{Name: env}, g.units, g.dependsOn}
		value := document.NewMap()
		if loaded, _, err := environment.Load(v.tree, v.project, env); err == nil { // reported where the environment is checked
			value = loaded.ReferenceValue()
		}
		for _, name := range slices.Sorted(maps.Keys(g.units)) {
			c.Units = append(c.Units, adopt.CoveredUnit{Unit: g.units[name], Environment: env, Name: name, Producers: inventory.Producers(name),
				EnvironmentValue: value})
		}
	}
	if !c.Adopted() {
		return
	}
	trees, err := v.inputs()
	if err != nil {
		return // reported for each Unit
	}
	c.Tree = trees.files.FileSystem()
	for _, n := range v.decoded {
		c.Specs = append(c.Specs, n.Get("spec"))
		for _, template := range n.Path("spec", "unitTemplates").Fields() {
			c.Specs = append(c.Specs, template.Value.Get("spec"))
		}
	}
	v.problems.warn(c.Gaps(selected)...)
}
