package selection

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// An application is an undeclared direct Unit with the producers of Artifacts that only it reads, and with its own tests. It is
// the service of those Units.

// applicationOf returns the application of an undeclared direct Unit.
func (g *Graph) applicationOf(unit string) Service {
	if g.applications[unit] == nil {
		maps.Copy(g.applications, g.splitGroup(g.groupOf(unit)))
	}
	return *g.applications[unit]
}

// groupOf returns an undeclared direct Unit and the others that are connected to it, sorted.
func (g *Graph) groupOf(unit string) []string {
	undeclared := func(a Addition) bool { return !g.declared.Assigned(a.Unit) }
	connected := g.grow(where([]string{unit}, g.has), only(g.toProducers, undeclared), only(g.toConsumers, undeclared))
	return union(connected.Units, []string{unit})
}

// DeclaringGroups returns the declared services, and one more for each group of connected applications. It returns false if there is no
// such group.
func (g *Graph) DeclaringGroups() (resource.ServiceUnits, bool) {
	all := g.declared
	for _, unit := range g.units.Names() {
		if all.Assigned(unit) {
			continue
		}
		group := g.groupOf(unit)
		if len(g.Services(group)) == 1 {
			continue
		}
		name := unit
		for len(g.membersOf(name))+len(all[name]) > 0 {
			name += "-group"
		}
		all = all.With(name, group...)
	}
	return all, len(all) > len(g.declared)
}

// A partition has the application of each Unit. The Units of one share the pointer.
type partition map[string]*Service

// splitGroup returns the applications of a group. Each Unit starts as one, and an application then joins the one that owns it, until
// none has an owner.
func (g *Graph) splitGroup(group []string) partition {
	p := partition{}
	for _, unit := range group {
		p[unit] = &Service{Name: unit, Units: []string{unit}}
	}
	for joined := true; joined; {
		joined = false
		for _, unit := range group {
			if p[unit].Name != unit { // it has joined one already
				continue
			}
			if owner := g.ownerOf(unit, p); owner != nil {
				p.join(p[unit], owner)
				joined = true
			}
		}
	}
	return p
}

// ownerOf returns the other application that a Unit tests, or that alone reads the Unit's Artifacts. It returns nil if there is none.
func (g *Graph) ownerOf(unit string, p partition) *Service {
	if g.unit(unit).ReadElsewhere {
		return nil
	}
	if g.isTest(unit) {
		return p.onlyOther(p[unit], g.unit(unit).Tested)
	}
	var users, readers []string
	for _, consumer := range g.consumersOf(unit) {
		standsFor := []string{consumer}
		// A test of both an image and its reader belongs to neither until they have joined, so its targets count in its place.
		if g.isTest(consumer) && slices.Contains(g.unit(consumer).Tested, unit) {
			standsFor = g.unit(consumer).Tested
		}
		users = append(users, standsFor...)
		if slices.Contains(g.unit(consumer).Artifacts, unit) {
			readers = append(readers, standsFor...)
		}
	}
	if p.onlyOther(p[unit], readers) == nil {
		return nil
	}
	return p.onlyOther(p[unit], users)
}

// isTest reports whether a Unit is an undeclared Command with rerunAfter and without consumers.
func (g *Graph) isTest(unit string) bool {
	u := g.unit(unit)
	hasConsumers := u.ReadElsewhere || len(g.consumersOf(unit)) > 0
	testsOthers := u.CanBeTest && len(u.Tested) > 0
	return testsOthers && !hasConsumers && !g.declared.Assigned(unit)
}

// onlyOther returns the one application besides own that has some Units. It returns nil if there are none or several, or if a Unit is
// outside the group.
func (p partition) onlyOther(own *Service, units []string) (other *Service) {
	for _, unit := range units {
		switch application := p[unit]; {
		case application == own:
		case application == nil, other != nil && application != other:
			return nil
		default:
			other = application
		}
	}
	return other
}

// join moves the Units of an application to its owner.
func (p partition) join(owned, owner *Service) {
	owner.Units = union(owner.Units, owned.Units)
	for _, unit := range owned.Units {
		p[unit] = owner
	}
}
