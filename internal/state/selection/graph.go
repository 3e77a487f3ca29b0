package selection

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Graph has the Units of one environment and their dependencies. It looks Units up on demand, so following producers costs no more
// than the Units that are reached. It is not safe for concurrent use.
type Graph struct {
	units        Units
	declared     resource.ServiceUnits
	consumers    map[string][]string // nil until first used
	members      map[string][]string // by Stack; nil until first used
	applications partition           // filled on demand
}

// Units supplies the nodes of a Graph.
type Units interface {
	// Names returns all Units, sorted.
	Names() []string
	Lookup(name string) (Unit, bool)
}

// A Unit is a node of a Graph. Edges to Units that the Graph does not have are ignored.
type Unit struct {
	// Producers are all Units that it reads or depends on.
	Producers []string
	// Artifacts are the producers whose Artifacts it reads, and Tested those in its rerunAfter.
	Artifacts, Tested []string
	// Missing is set if the environment does not have the Unit yet.
	Missing bool
	// CanBeTest is that property of its kind.
	CanBeTest bool
	// ReadElsewhere is set if it has a consumer that the Graph lacks, such as one in another environment.
	ReadElsewhere bool
}

// A Map is a fixed set of Units, by name.
type Map map[string]Unit

// Names implements Units.
func (m Map) Names() []string { return slices.Sorted(maps.Keys(m)) }

// Lookup implements Units.
func (m Map) Lookup(name string) (Unit, bool) {
	u, ok := m[name]
	return u, ok
}

// New returns the Graph of some Units, with the services that policy.serviceUnits declares.
func New(units Units, declared resource.ServiceUnits) *Graph {
	return &Graph{units: units, declared: declared, applications: partition{}}
}

func (g *Graph) has(name string) bool {
	_, ok := g.units.Lookup(name)
	return ok
}

func (g *Graph) unit(name string) Unit {
	u, _ := g.units.Lookup(name)
	return u
}

// consumersOf returns the Units that read or depend on a producer, sorted.
func (g *Graph) consumersOf(producer string) []string {
	if g.consumers == nil {
		g.consumers = map[string][]string{}
		for _, name := range g.units.Names() {
			for _, p := range g.unit(name).Producers {
				g.consumers[p] = append(g.consumers[p], name)
			}
		}
	}
	return g.consumers[producer]
}

// membersOf returns the Units of a Stack, sorted.
func (g *Graph) membersOf(stack string) []string {
	if g.members == nil {
		g.members = map[string][]string{}
		for _, name := range g.units.Names() {
			owner := resource.StackOf(name)
			g.members[owner] = append(g.members[owner], name)
		}
	}
	return g.members[stack]
}

func setOf(names []string) map[string]bool {
	set := make(map[string]bool, len(names))
	for _, name := range names {
		set[name] = true
	}
	return set
}

// union returns the names of all lists, sorted and without duplicates. It never returns nil, which many requests read as "all Units".
func union(lists ...[]string) []string {
	names := append([]string{}, slices.Concat(lists...)...)
	slices.Sort(names)
	return slices.Compact(names)
}

// where returns the names that meet a condition, sorted. It never returns nil.
func where(names []string, condition func(name string) bool) []string {
	return slices.DeleteFunc(union(names), func(name string) bool { return !condition(name) })
}

// without returns the names that are not among others, sorted.
func without(names, others []string) []string {
	excluded := setOf(others)
	return where(names, func(name string) bool { return !excluded[name] })
}
