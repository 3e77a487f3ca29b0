package selection

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Producers says which producers a converge adds to the named Units.
type Producers int

// The choices of producers.
const (
	NeededProducers Producers = iota // the Bound and the missing ones, and those of Artifacts
	AllProducers                     // also those of other services
	NoProducers
)

// Converge selects the Units of a converge or a plan: the named ones and some of their producers.
func (g *Graph) Converge(named []string, producers Producers) Result {
	named = where(named, g.has)
	switch producers {
	case NoProducers:
		return g.grow(named)
	case AllProducers:
		return g.grow(named, g.toProducers)
	default:
		return g.grow(named, g.neededProducers())
	}
}

// A PromotionKind says what a promotion brings.
type PromotionKind int

// The kinds of promotion.
const (
	Release PromotionKind = iota // adds producers and tests
	Setting                      // adds only the producers that the environment lacks
	Hotfix                       // adds neither; see WithOwnArtifacts
)

// PromotionOptions are the options of Graph.Promotion.
type PromotionOptions struct {
	Kind PromotionKind
	// Regrouped reports whether a Stack gains or loses Units. Such a Stack is released only as a whole. It may be nil.
	Regrouped func(stack string) bool
	// RenamedReaders has the present consumers of each Unit that the promotion renames, by the Unit's new name.
	RenamedReaders map[string][]string
}

// Promotion selects the Units to release: the named ones and those that must change with them.
func (g *Graph) Promotion(named []string, o PromotionOptions) Result {
	regrouped := func(unit string) bool {
		stack := resource.StackOf(unit)
		return stack != "" && o.Regrouped != nil && o.Regrouped(stack)
	}
	readers := func(unit string) []Addition { return additions(o.RenamedReaders[unit], ReadsRenamed, unit) }
	members := func(unit string) []Addition {
		if !regrouped(unit) {
			return nil
		}
		return additions(g.ServiceOf(unit).Units, StackRegrouped, unit)
	}
	switch o.Kind {
	case Hotfix:
		return g.grow(named, readers, members)
	case Setting:
		return g.grow(named, only(g.toProducers, g.isMissing), readers, members)
	default:
		released := g.grow(named, g.neededProducers(), readers, members)
		return g.addTests(released, func(a Addition) bool { return !regrouped(a.Unit) && g.isBound(a) })
	}
}

// Rollback selects the Units to restore: the named ones and their Bound consumers. A named Unit need not be in the Graph, because a rollback
// can bring it back. canRestore is asked once about each other Unit, and the selection does not grow through one that it refuses.
func (g *Graph) Rollback(named []string, canRestore func(unit string) (bool, error)) (Result, error) {
	var err error
	restorable := setOf(named)
	allowed := func(a Addition) bool {
		if err != nil || !g.isBound(a) {
			return false
		}
		if _, asked := restorable[a.Unit]; !asked {
			restorable[a.Unit], err = canRestore(a.Unit)
		}
		return restorable[a.Unit]
	}
	r := g.grow(named, only(g.toConsumers, allowed))
	return r, err
}

// WithOwnArtifacts adds to a selection the producers of its Artifacts that have no consumer outside it, such as the image of a chart. A
// rollback or hotfix includes them. accept is called once for each, and can leave it out.
func (g *Graph) WithOwnArtifacts(r Result, accept func(producer string) (bool, error)) (Result, error) {
	r = Result{Units: union(r.Units), Added: slices.Clone(r.Added)}
	selected := setOf(r.Units)
	decided := setOf(r.Units)
	unselected := func(unit string) bool { return !selected[unit] }
	for i := 0; i < len(r.Units); i++ { // r.Units grows, so this also finds the base image of an image
		reader := r.Units[i]
		for _, producer := range g.unit(reader).Artifacts {
			if decided[producer] || !g.has(producer) || slices.ContainsFunc(g.consumersOf(producer), unselected) {
				continue
			}
			decided[producer] = true
			accepted, err := accept(producer)
			if err != nil {
				return Result{}, err
			}
			if accepted {
				selected[producer] = true
				r.add(Addition{Unit: producer, Reason: OwnArtifact, Because: reader})
			}
		}
	}
	slices.Sort(r.Units)
	return r, nil
}

// Deployment selects the Units that --converge runs after a promotion or a rollback: the given ones and their consumers in any service.
// A given Unit need not be in the Graph, because it may still wait for its first document.
func (g *Graph) Deployment(changed []string) []string { return g.grow(changed, g.toConsumers).Units }

// Lift returns the Units of a selection that --lift-hold frees. An added Unit keeps its holds unless it is in the Line of the named ones.
func (g *Graph) Lift(named, selected []string) []string {
	services := map[serviceID]bool{}
	for _, unit := range g.Line(named) {
		services[g.idOf(unit)] = true
	}
	return where(selected, func(unit string) bool { return services[g.idOf(unit)] })
}

// WithProducers returns some Units and their transitive producers in any service, sorted.
func (g *Graph) WithProducers(units []string) []string {
	return g.Converge(units, AllProducers).Units
}

// WithTests returns some Units and those whose rerunAfter names one of them, sorted.
func (g *Graph) WithTests(units []string) []string {
	return g.addTests(g.grow(units), func(Addition) bool { return true }).Units
}
