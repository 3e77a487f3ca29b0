package workset

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Select returns the Stacks and the direct Units of the named services. A name without Units is an error, because an empty selection
// would mean the whole environment. The notes are about undeclared services that reach further than their names suggest.
func (c *Catalog) Select(names []string) (selected Selection, notes []report.Note, _ error) {
	graph := c.graph()
	selected, undeclared, err := c.resolve(graph, names)
	if err != nil {
		return Selection{}, nil, err
	}
	selected.Units = append(selected.Units, graph.WholeServices(undeclared)...)
	for _, name := range undeclared {
		notes = append(notes, c.explain(graph, name, graph.ServiceOf(name))...)
	}
	return selected, notes, nil
}

// SelectRelease is Select for a promotion, and has the same Units under services: named. Otherwise policy.promoteService: named limits
// the name of an undeclared direct Unit to its own Units. The note names the neighbours, which are left out under that policy and
// released otherwise.
func (c *Catalog) SelectRelease(names []string) (Selection, []report.Note, error) {
	policy, err := c.view.Rules.Policy()
	if err != nil {
		return Selection{}, nil, err
	}
	if len(c.direct)+len(c.stacks) == 0 { // the promotion refuses a target without documents, and has the remedy
		return Selection{Units: names}, nil, nil
	}
	if policy.NamesServices() {
		return c.Select(names)
	}
	graph := c.graph()
	selected, undeclared, err := c.resolve(graph, names)
	if err != nil {
		return Selection{}, nil, err
	}
	own := graph.OwnUnits(undeclared...)
	subject, neighbours := wording.All(undeclared), graph.LeftBehind(own)
	var note report.Note
	if policy.PromotesNamedService() {
		selected.Units = append(selected.Units, own...)
		note = report.Notef("NOTE", "this promotion of %s leaves out the files and settings of %s", subject, wording.Some(neighbours, 10))
	} else {
		whole := graph.WholeServices(undeclared)
		selected.Units = append(selected.Units, whole...)
		line := "promoteService: named"
		if policy.Independent() { // under together, this value would also change holds and rollbacks
			line = "services: named"
		}
		note = report.Notef("SHARED", "the service of %s consists of %s; to promote it without %s, set this field in spec.policy of %s: %s",
			subject, wording.Some(whole, 10), wording.Some(neighbours, 10), c.view.Configuration.File, line).AsWarning()
	}
	if len(neighbours) == 0 {
		return selected, nil, nil
	}
	return selected, []report.Note{note}, nil
}

// HotfixProducers returns the producers that a hotfix of the named services brings if it changes them. There are none unless the policy
// has services: named.
func (c *Catalog) HotfixProducers(names []string) []string {
	graph := c.graph()
	_, undeclared, _ := c.resolve(graph, names) // SelectRelease reports an unknown name
	return graph.UndeclaredProducers(undeclared)
}

// A Group has the Units that the names of undeclared direct Units select only because they are connected. Under services: named there are none.
type Group struct {
	Names []string
	// Neighbors are the other services that only share a producer or a test. Shared is the rest: producers, tests and callers.
	Shared, Neighbors []string
}

// OnlyConnects reports whether a Unit is shared or a neighbor.
func (g Group) OnlyConnects(unit string) bool {
	return slices.Contains(g.Shared, unit) || slices.Contains(g.Neighbors, unit)
}

// GroupOf returns the Group of some names, without the Units that a request also selects by themselves.
func (c *Catalog) GroupOf(names, units []string) Group {
	graph := c.graph()
	_, undeclared, _ := c.resolve(graph, names) // Select reports an unknown name
	applications := selection.New(c.direct, selection.Grouping{Declared: c.view.State.ServiceUnits, Named: true})
	meant := slices.Concat(units, applications.WholeServices(undeclared))
	neighbors := graph.Neighbours(undeclared...)
	group := Group{Names: undeclared}
	for _, unit := range graph.WholeServices(undeclared) {
		switch {
		case slices.Contains(meant, unit):
		case slices.Contains(neighbors, unit):
			group.Neighbors = append(group.Neighbors, unit)
		default:
			group.Shared = append(group.Shared, unit)
		}
	}
	return group
}

// SelectHistory is SelectRelease without notes. If the policy cannot be read, it selects whole services, because history must work during
// an incident.
func (c *Catalog) SelectHistory(names []string) (Selection, []report.Note, error) {
	rule := c.SelectRelease
	if _, err := c.view.Rules.Policy(); err != nil {
		rule = c.Select
	}
	selected, _, err := rule(names)
	return selected, nil, err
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

// Names returns the names of the services, sorted. A group in which Units have neighbours is listed under each of its applications.
func (c *Catalog) Names() []string {
	names := slices.Collect(maps.Keys(c.stacks))
	graph := c.graph()
	hasNeighbours := func(unit string) bool { return len(graph.Neighbours(unit)) > 0 }
	for _, service := range graph.AllServices() {
		if !service.Declared && slices.ContainsFunc(service.Units, hasNeighbours) {
			names = append(names, graph.ServiceNames(service.Units)...)
			continue
		}
		names = append(names, service.Name)
	}
	return sorted(names)
}

// explain returns a warning if a service has Units that only share an undeclared producer with the named one.
func (c *Catalog) explain(graph *selection.Graph, name string, service selection.Service) []report.Note {
	spread := environment.Spread{Causes: []string{name}, Affected: service.Units}
	if _, shared := graph.Separation(spread.Causes, spread.Affected); !shared {
		return nil
	}
	advice := "to separate them, set services: named and serviceUnits in the environment's policy"
	if c.view.Independent() {
		advice = c.view.Separation(graph, spread)
	}
	return []report.Note{report.Notef("SHARED", "the service of %s consists of %s; %s", name, wording.Some(service.Units, 10), advice).AsWarning()}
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
