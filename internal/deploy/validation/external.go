package validation

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// graphOf returns the Units of any environment. An environment that has not been checked is read by a second validation whose findings
// are discarded, so that a reference to another environment does not report the problems of that environment.
func (v *validation) graphOf(name string) *unitGraph {
	if v.graphs[name] == nil {
		silent := newValidation(v.target, Request{}, mode{skipSchemas: true})
		v.graphs[name] = silent.readUnits(name)
	}
	return v.graphs[name]
}

// checkExternalProducers reports references to unknown environments, and warns about Units that no document there defines.
func (v *validation) checkExternalProducers(own *unitGraph) {
	known, err := environment.Names(v.tree, v.project)
	if err != nil {
		return // reported where the environments are listed
	}
	for _, name := range slices.Sorted(maps.Keys(own.units)) {
		for _, producer := range desired.ExternalProducers(own.units[name]) {
			from, unit := resource.SplitExternal(producer)
			at := referenceTo(own.units[name], producer)
			switch other := v.graphOf(from); {
			case !slices.Contains(known, from):
				v.problems.failOnce("", at.ErrorAt(fmt.Sprintf("there is no environment %q to read %s from", from, unit),
					environment.DidYouMean(from, known)+"correct the name, or create the environment"))
			case other.units[unit] == nil && !other.invalid[unit] && resource.StackOf(unit) == "":
				v.problems.warn(at.ErrorAt(fmt.Sprintf("no document of environment %s defines the Unit %q", from, unit),
					environment.DidYouMean(unit, slices.Sorted(maps.Keys(other.units)))+"correct the name, or create the Unit"))
			}
		}
	}
}

// checkExternalCycles reports the cycles across environments that the Units of one environment are part of or wait for.
// Environments may read each other as long as their Units form no cycle.
func (v *validation) checkExternalCycles(own string) {
	all, external := v.externalDependencies(own)
	for _, cycle := range all.Cycles() {
		// Report a cycle at its first reference to another environment. A cycle without one is reported by checkCycles.
		for i, producer := range cycle[1:] {
			if slices.Contains(external, graph.Edge{Consumer: cycle[i], Producer: producer}) {
				from, unit := resource.SplitExternal(cycle[i])
				v.problems.failOnce("", CycleError(v.graphOf(from).units[unit], producer, cycle))
				break
			}
		}
	}
}

// externalDependencies returns the graph of the Units that an environment reads from other environments, and of all Units that those
// wait for. Its nodes are named by resource.ExternalName. external lists the edges that lead from one environment to another.
func (v *validation) externalDependencies(own string) (all *graph.Graph, external []graph.Edge) {
	var queue []string
	for _, u := range v.graphOf(own).units {
		queue = append(queue, desired.ExternalProducers(u)...)
	}
	all = &graph.Graph{}
	for ; len(queue) > 0; queue = queue[1:] {
		from, unit := resource.SplitExternal(queue[0])
		g := v.graphOf(from)
		if all.Has(queue[0]) || g.units[unit] == nil {
			continue
		}
		for _, producer := range desired.ExternalProducers(g.units[unit]) {
			external = append(external, graph.Edge{Consumer: queue[0], Producer: producer})
		}
		producers := Inventory{&resource.Environment{Name: from}, g.units, g.dependsOn}.Producers(unit)
		all.Add(queue[0], producers...)
		queue = append(queue, producers...)
	}
	return all, external
}
