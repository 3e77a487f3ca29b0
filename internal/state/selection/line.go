package selection

import "slices"

// An edge between undeclared direct Units may join two services, such as a migration and its application.
// Nobody has said that they can be released apart, and the consumer may read the producer through remote state. So selections and evidence
// follow such edges, but in one direction: they never reach a sibling, which only shares a producer or a consumer.

// Bound reports whether a selection follows the edge between two Units: both are in one Stack or declared service, or both are undeclared.
func (g *Graph) Bound(a, b string) bool {
	if g.declared.Assigned(a) || g.declared.Assigned(b) {
		return g.declared.Joins(a, b)
	}
	return g.has(a) && g.has(b)
}

// UndeclaredProducers returns the Units of other services that the services of some Units reach through Bound producers, sorted.
func (g *Graph) UndeclaredProducers(units []string) []string {
	return g.beyondServices(units, g.toProducers)
}

// UndeclaredConsumers is UndeclaredProducers in the other direction.
func (g *Graph) UndeclaredConsumers(units []string) []string {
	return g.beyondServices(units, g.toConsumers)
}

func (g *Graph) beyondServices(units []string, next step) []string {
	own := g.WholeServices(units)
	return without(g.grow(own, only(next, g.isBound)).Units, own)
}

// Related returns the undeclared producers and consumers of the services of some Units, sorted.
func (g *Graph) Related(units []string) []string {
	return union(g.UndeclaredProducers(units), g.UndeclaredConsumers(units))
}

// Line returns the Units that the evidence for some Units covers: their services and the Related ones, sorted.
func (g *Graph) Line(units []string) []string { return union(g.WholeServices(units), g.Related(units)) }

// WithUndeclaredImages returns some Units and the Bound producers whose Artifacts they read, directly or through others, sorted.
func (g *Graph) WithUndeclaredImages(units []string) []string {
	isImage := func(a Addition) bool { return g.isBound(a) && slices.Contains(g.unit(a.Because).Artifacts, a.Unit) }
	return g.grow(units, only(g.toProducers, isImage)).Units
}

// OnlyReruns reports whether a Unit with a producer in its rerunAfter is a service of its own, and no test. It is then no evidence for
// the other consumers of that producer.
func (g *Graph) OnlyReruns(unit, producer string) bool {
	return g.Bound(unit, producer) && !g.SameService(unit, producer) && !g.isTest(unit)
}
