package selection

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Service is a Stack, or a group of direct Units that references and dependencies connect. Under policy.services: independent, it is
// released, held and rolled back without the others.
type Service struct {
	// Name is the name of the Stack, or of the group's first Unit.
	Name string
	// Units are sorted. The caller must not modify them.
	Units []string
}

// ServiceOf returns the service of a Unit. A direct Unit that the Graph does not have is a service of its own.
func (g *Graph) ServiceOf(unit string) Service {
	if stack := resource.StackOf(unit); stack != "" {
		return Service{Name: stack, Units: g.membersOf(stack)}
	}
	if known := g.services[unit]; known != nil {
		return *known
	}
	units := union(g.grow(where([]string{unit}, g.has), g.directNeighbours).Units, []string{unit})
	service := &Service{Name: units[0], Units: units}
	for _, member := range service.Units {
		g.services[member] = service
	}
	return *service
}

// directNeighbours is the step to the producers and consumers that are in no Stack.
func (g *Graph) directNeighbours(unit string) []Addition {
	neighbours := slices.Concat(g.toProducers(unit), g.toConsumers(unit))
	return slices.DeleteFunc(neighbours, func(a Addition) bool { return resource.StackOf(a.Unit) != "" })
}

// SameService reports whether two Units belong to one service.
func (g *Graph) SameService(a, b string) bool {
	if resource.StackOf(a) != "" || resource.StackOf(b) != "" {
		return resource.StackOf(a) == resource.StackOf(b)
	}
	return g.ServiceOf(a).Name == g.ServiceOf(b).Name
}

// Services returns the services of some Units, each once, in the order of the sorted Units.
func (g *Graph) Services(units []string) []Service {
	var services []Service
	seen := map[serviceID]bool{}
	for _, unit := range union(units) {
		if id := g.idOf(unit); !seen[id] {
			seen[id] = true
			services = append(services, g.ServiceOf(unit))
		}
	}
	return services
}

// WholeServices returns some Units together with the other Units of their services, sorted.
func (g *Graph) WholeServices(units []string) []string {
	all := slices.Clone(units)
	for _, service := range g.Services(units) {
		all = append(all, service.Units...)
	}
	return union(all)
}

// A serviceID identifies a service. A name does not, because a Stack and a direct Unit can share it.
type serviceID struct {
	name    string
	isStack bool
}

func (g *Graph) idOf(unit string) serviceID {
	return serviceID{name: g.ServiceOf(unit).Name, isStack: resource.StackOf(unit) != ""}
}
