package converge

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// selectTargets checks --unit and --partition against the state at the start: both must select something.
func (c *convergence) selectTargets() error {
	state := c.view.State
	known := c.names()
	switch {
	case len(c.request.Units) > 0:
		for _, name := range c.request.Units {
			if !slices.Contains(known, name) && !workset.Finalized(state, name) {
				return c.scope.UnknownUnit(name, known)
			}
		}
	case c.request.Partition != "":
		if len(c.targets()) == 0 && c.applier == nil {
			return c.scope.UnknownPartition(c.request.Partition, state)
		}
	}
	return nil
}

// targets are the Units that this run is about, without their producers; nil is all. Who belongs to a partition changes with
// each apply: of its documents some only wait at first, and others may add members meanwhile. So this is never remembered.
func (c *convergence) targets() []string {
	switch {
	case len(c.request.Units) > 0:
		return c.request.Units
	case c.request.Partition == "":
		return nil
	}
	return partitionMembers(c.view.State, c.applier, c.request.Partition)
}

// partitionMembers are the Units of a partition, sorted: those that say so, and the documents of a run for the partition.
func partitionMembers(state *observed.State, a *apply.Applier, partition string) []string {
	out := []string{}
	for _, name := range state.Names() {
		if state.PartitionOf(state.Unit(name)) == partition {
			out = append(out, name)
		}
	}
	if a != nil {
		for i := range a.Documents.Declarations {
			out = append(out, a.Documents.Declarations[i].Name())
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// names are all Units that are known: desired, blocked or among the documents; sorted.
func (c *convergence) names() []string {
	var names []string
	if c.applier != nil {
		names = workset.Names(c.view.State, c.applier.Documents.Declarations)
	} else {
		names = c.view.State.Names()
	}
	names = append(names, c.view.State.Blocks.Units()...)
	slices.Sort(names)
	return slices.Compact(names)
}

// Producers are the Units that a Unit reads from, by its desired document and by its authored one.
func (c *convergence) Producers(name string) []string {
	var out []string
	if u := c.view.State.Unit(name); u != nil {
		out = u.Producers()
	}
	if c.applier != nil {
		out = append(out, c.applier.Documents.Producers[name]...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// InScope are the Units that this run covers: the targets and, transitively, their producers unless the request leaves
// them out; sorted.
func (c *convergence) InScope() []string {
	all, targets := c.names(), c.targets()
	if targets == nil {
		return all
	}
	return workset.Covered(all, targets, c.Producers, c.request.WithoutDependencies)
}
