package validation

import (
	"context"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An Inventory lists the Units of one environment by qualified name, including those of Stacks with a local template.
type Inventory struct {
	Environment *resource.Environment
	Units       map[string]*resource.AuthoredUnit
	// dependsOn has, for each Unit of a Stack, the Units that its template orders before it.
	dependsOn map[string][]string
}

// Producers returns the Units that a Unit waits for, each in the form of resource.ExternalName.
func (in Inventory) Producers(unit string) []string {
	producers := desired.ExternalProducers(in.Units[unit])
	for _, local := range slices.Concat(desired.Producers(in.Units[unit]), in.dependsOn[unit]) {
		producers = append(producers, resource.ExternalName(in.Environment.Name, local))
	}
	return producers
}

// Inventories reads every environment of the checkout. It leaves out the invalid documents, which Validate reports.
func (c Validator) Inventories(ctx context.Context) (all []Inventory) {
	v := newValidation(c.Repository.Work, c.Drivers, Request{})
	v.modules = ownership.Worktree{FS: v.tree, Dir: c.Root}
	v.inputs = sync.OnceValues(func() (inputTrees, error) { return c.inputTrees(ctx) })
	var err error
	if v.project, err = environment.LoadProject(v.tree); err != nil {
		return nil
	}
	names, _ := environment.Names(v.tree, v.project) // Validate reports the error
	for _, name := range names {
		env, _, err := environment.Load(v.tree, v.project, name)
		if err != nil {
			continue
		}
		g := v.graphOf(name)
		all = append(all, Inventory{env, g.units, g.dependsOn})
	}
	return all
}
