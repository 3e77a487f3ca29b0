package selection

import "slices"

// OwnUnits returns the Units that the names of undeclared direct Units mean under policy.promoteService: named, sorted. They are the
// part of a service that can be released without its neighbours, which only share a producer or a test with it
// (docs/spec/policy.md, "Named services").
//
// Shared producers and tests are not among them. A release adds and lists those, and a hotfix or a setting leaves them as they are.
func (g *Graph) OwnUnits(named ...string) []string {
	var own []string
	for _, unit := range named {
		own = append(own, g.withOwnProducersAndTests(g.grow([]string{unit}, g.toNextConsumer).Units)...)
	}
	return union(own)
}

// Neighbours returns the Units of their services that a release of the OwnUnits leaves out, sorted.
func (g *Graph) Neighbours(named ...string) []string { return g.LeftBehind(g.OwnUnits(named...)) }

// LeftBehind returns the Units of their services that a release of some Units leaves out, sorted.
func (g *Graph) LeftBehind(units []string) []string {
	released := g.Promotion(units, PromotionOptions{Independent: true})
	return without(g.WholeServices(units), released.Units)
}

// toNextConsumer is the step to the consumer that continues a Unit's service: the one that all its other consumers depend on. There is
// none if the Unit is shared, or if that consumer would bring a neighbour along.
func (g *Graph) toNextConsumer(unit string) []Addition {
	consumers := g.consumersWithoutTests(unit)
	isConsumer := setOf(consumers)
	first := where(consumers, func(consumer string) bool {
		followsAnother := slices.ContainsFunc(g.upstream(consumer), func(name string) bool { return name != consumer && isConsumer[name] })
		return !followsAnother
	})
	if len(first) != 1 || g.bringsNeighbour(first[0], unit) {
		return nil
	}
	return additions(first, Consumer, unit)
}

// bringsNeighbour reports whether the consumer of a Unit depends on a third one that shares a producer with it, as a gateway does.
func (g *Graph) bringsNeighbour(consumer, unit string) bool {
	needed := g.upstream(unit)
	read := setOf(g.producersOf(needed))
	others := without(g.upstream(consumer), append(needed, consumer))
	return slices.ContainsFunc(g.producersOf(others), func(producer string) bool { return read[producer] })
}

// withOwnProducersAndTests adds ownProducers and ownTests to some sorted Units, until there are no more.
func (g *Graph) withOwnProducersAndTests(units []string) []string {
	for {
		more := union(units, g.ownProducers(units), g.ownTests(units))
		if len(more) == len(units) {
			return more
		}
		units = more
	}
}

// ownProducers returns the undeclared producers of some Units that have no other consumers. Tests count only if there are no others,
// because they may then be applications that rerun after a shared migration.
func (g *Graph) ownProducers(units []string) []string {
	return where(g.producersOf(units), func(producer string) bool {
		consumers := g.consumersWithoutTests(producer)
		if len(consumers) == 0 {
			consumers = g.consumersOf(producer)
		}
		return g.has(producer) && !g.declared.Assigned(producer) && len(without(consumers, units)) == 0
	})
}

// ownTests returns the undeclared tests of some Units that need no further Unit, apart from an image of their own.
func (g *Graph) ownTests(units []string) []string {
	needed := g.upstream(units...)
	return where(without(g.WithTests(units), units), func(test string) bool {
		further := without(g.upstream(test), slices.Concat(needed, []string{test}, g.ownImagesAndTests(test)))
		return !g.declared.Assigned(test) && len(further) == 0
	})
}

// upstream returns some Units and the undeclared producers that they reach without passing a declared one.
func (g *Graph) upstream(units ...string) []string {
	return g.grow(units, only(g.toProducers, func(a Addition) bool { return !g.declared.Assigned(a.Unit) })).Units
}

// producersOf returns the direct producers of some Units, also those that the Graph does not have.
func (g *Graph) producersOf(units []string) []string {
	var producers []string
	for _, unit := range units {
		producers = append(producers, g.unit(unit).Producers...)
	}
	return union(producers)
}

// consumersWithoutTests returns the undeclared direct consumers of a producer that are not its tests.
func (g *Graph) consumersWithoutTests(producer string) []string {
	return where(g.consumersOf(producer), func(name string) bool {
		return !g.declared.Assigned(name) && !slices.Contains(g.unit(name).Tested, producer)
	})
}
