package workset

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Select returns the Stacks and the direct Units of the named services. A name without Units is an error, because an empty selection
// would mean the whole environment.
func (c *Catalog) Select(names []string) (Selection, error) {
	graph := c.graph()
	selected, undeclared, err := c.resolve(graph, names)
	if err != nil {
		return Selection{}, err
	}
	selected.Units = append(selected.Units, graph.WholeServices(undeclared)...)
	return selected, nil
}

// SelectUnlessEmpty is Select for an operation that refuses an environment without Units itself, and has the remedy. An empty Catalog
// passes the names on as Units.
func (c *Catalog) SelectUnlessEmpty(names []string) (Selection, error) {
	if len(c.direct)+len(c.stacks) == 0 {
		return Selection{Units: names}, nil
	}
	return c.Select(names)
}

// HotfixProducers returns the producers that a hotfix of the named services brings if it changes them.
func (c *Catalog) HotfixProducers(names []string) []string {
	graph := c.graph()
	_, undeclared, _ := c.resolve(graph, names) // Select reports an unknown name
	return graph.UndeclaredProducers(undeclared)
}

// resolve returns the Stacks and the Units of the declared services among some names. The other names are undeclared direct Units.
func (c *Catalog) resolve(graph *selection.Graph, names []string) (selected Selection, undeclared []string, _ error) {
	for _, name := range names {
		service, found := graph.Service(name)
		switch {
		case c.stacks[name]:
			selected.Stacks = append(selected.Stacks, name)
		case service.Declared:
			selected.Units = append(selected.Units, service.Units...)
		case found:
			undeclared = append(undeclared, name)
		case c.branchesHaveStack(name): // the operation decides whether it can use this Stack
			selected.Stacks = append(selected.Stacks, name)
		default:
			return Selection{}, nil, &UnknownServiceError{Environment: c.view.Environment, Name: name, Known: c.Names()}
		}
	}
	return selected, undeclared, nil
}

// Names returns the names of the services, sorted.
func (c *Catalog) Names() []string {
	names := slices.Collect(maps.Keys(c.stacks))
	for _, service := range c.graph().AllServices() {
		names = append(names, service.Name)
	}
	return sorted(names)
}

func (c *Catalog) branchesHaveStack(name string) bool {
	_, err := Named(c.view, nil, []string{name})
	return err == nil
}

// An UnknownServiceError refuses a name that is no service of an environment.
type UnknownServiceError struct {
	Environment, Name string
	Known             []string
}

func (e *UnknownServiceError) Error() string {
	if len(e.Known) == 0 {
		return fmt.Sprintf("environment %s has no service %q; add Units to it and deploy them first", e.Environment, e.Name)
	}
	return fmt.Sprintf("environment %s has no service %q; %sit has %s", e.Environment, e.Name,
		environment.DidYouMean(e.Name, e.Known), wording.Some(e.Known, 20))
}

// Named returns the Units of a view that --unit and --stack name, sorted, or nil if both are empty. A Stack stands
// for its Units. --unit accepts a Stack too, so that one input can select any service. A Unit can be named if it is
// desired, waits for its first document or is listed by a hold.
func Named(view *environment.View, units, stacks []string) ([]string, error) {
	if len(units)+len(stacks) == 0 {
		return nil, nil
	}
	known := sorted(slices.Concat(view.State.Names(), view.State.Blocks.Units(), view.Holds.Units()))
	for _, name := range stacks {
		if len(selection.Named(known, nil, []string{name})) == 0 {
			return nil, fmt.Errorf("the environment %s has no Stack %q with Units on %s; get stacks lists them", view.Environment, name, view.Refs.Desired)
		}
	}
	for _, name := range units {
		if len(selection.Named(known, []string{name}, nil)) == 0 {
			return nil, view.UnknownUnit(name, known)
		}
	}
	return selection.Named(known, units, stacks), nil
}

// NamedOrNew is Named, but also accepts the Units that are not desired yet, if the checkout has their document or that of their Stack.
func NamedOrNew(view *environment.View, units, stacks []string) ([]string, error) {
	checkout := CheckoutCatalog(view)
	var desired, added []string
	for _, name := range units {
		_, isDirect := checkout.direct[name]
		if view.State.Unit(name) == nil && (isDirect || checkout.stacks[resource.StackOf(name)]) {
			added = append(added, name)
		} else {
			desired = append(desired, name)
		}
	}
	named, err := Named(view, desired, stacks)
	return append(named, added...), err
}
