package validation

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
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
	project, err := environment.LoadProject(c.Repository.Work)
	if err != nil {
		return nil
	}
	v := newValidation(c.target(ctx, project), Request{}, mode{})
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
