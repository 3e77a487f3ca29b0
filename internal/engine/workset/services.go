package workset

import (
	"fmt"
	"maps"
	"slices"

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
