package selection

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Waiting returns the services whose pending changes wait with some left-out ones. A left-out Unit holds back its pending undeclared
// producers, unless it is a test. If it is pending itself, it also holds back its pending undeclared consumers. Those are left out in turn.
//
// pending are the Units that the request gives a new release. deploy, if not nil, is the operation that takes a selection. It is offered
// for each service that can be released without the left-out ones.
func (g *Graph) Waiting(leftOut Exclusions, pending []string, deploy *remedy.Remedy) Exclusions {
	isPending := g.pendingSet(pending)
	isOut := setOf(leftOut.Units())
	needsLeftOut := setOf(g.needing(leftOut.Units(), isPending))
	up, down := g.newWalk(g.toProducers), g.newWalk(g.toConsumers)
	all := slices.Clone(leftOut)
	for i := 0; i < len(all); i++ { // all grows
		var reached []string
		for _, unit := range all[i].Units {
			if !g.isTest(unit) {
				reached = append(reached, up(unit)...)
			}
			if isPending[unit] {
				reached = append(reached, down(unit)...)
			}
		}
		for _, unit := range reached {
			if !isPending[unit] || isOut[unit] {
				continue
			}
			waiting := Exclusion{Service: g.ServiceOf(unit), Obstacle: goesWith(all[i])}
			if deploy != nil && !slices.ContainsFunc(waiting.Units, func(member string) bool { return needsLeftOut[member] }) {
				waiting.Because = waiting.Because.Offering(selecting(*deploy, waiting.Units))
			}
			for _, member := range waiting.Units {
				isOut[member] = true
			}
			all = append(all, waiting)
		}
	}
	return all[len(leftOut):]
}

// pendingSet returns some pending Units and the Bound readers of their Artifacts, which get a new release with them.
func (g *Graph) pendingSet(pending []string) map[string]bool {
	return setOf(g.grow(pending, only(g.toArtifactReaders, g.isBound)).Units)
}

// Awaited returns those of some Units that are pending and have a pending undeclared consumer, sorted.
func (g *Graph) Awaited(units, pending []string) []string {
	isPending := g.pendingSet(pending)
	return where(units, func(unit string) bool {
		return isPending[unit] && slices.ContainsFunc(g.UndeclaredConsumers([]string{unit}), func(name string) bool { return isPending[name] })
	})
}

// needing returns the Units whose selection needs some left-out ones. Those are their undeclared consumers. A pending image of such a
// consumer needs them too, because the consumer would take it, and so does every Unit whose selection brings that image.
func (g *Graph) needing(leftOut []string, isPending map[string]bool) []string {
	consumers := g.UndeclaredConsumers(leftOut)
	images := where(without(g.WithUndeclaredImages(consumers), consumers), func(unit string) bool { return isPending[unit] })
	return union(consumers, images, g.UndeclaredConsumers(images))
}

// newWalk returns a function that lists the Units which a step reaches from a Unit along Bound edges. It lists no Unit twice in all its
// calls, so that they cost no more than one traversal.
func (g *Graph) newWalk(next step) func(from string) []string {
	seen := map[string]bool{}
	isNew := func(a Addition) bool {
		if seen[a.Unit] || !g.isBound(a) {
			return false
		}
		seen[a.Unit] = true
		return true
	}
	return func(from string) []string {
		start := []string{from}
		return without(g.grow(start, only(next, isNew)).Units, start)
	}
}

// goesWith returns the obstacle of a service that waits with another one.
func goesWith(other Exclusion) Obstacle {
	o := Obstacle{Cause: GoesWith, Because: report.Explain("its change goes with `%s`", other.Name), Behind: other.Behind}
	if other.Cause != GoesWith {
		o.Behind = other.Units
	}
	return o
}

// selecting returns an operation for the Units of a service that waits.
func selecting(deploy remedy.Remedy, units []string) remedy.Remedy {
	deploy.Units, deploy.Covered, deploy.Intent = units, units, remedy.ReleaseAnyway
	return deploy
}

// Idle returns the Units of the services that are Related to some left-out Units and have no pending change, sorted. A request that has
// nothing else is refused as a whole.
func (g *Graph) Idle(leftOut, pending []string) []string {
	return without(g.WholeServices(g.Related(leftOut)), g.WholeServices(pending))
}
