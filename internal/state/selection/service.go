package selection

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Service is a Stack, an entry of policy.serviceUnits, or an application of the other direct Units. It is released, held and rolled back
// by itself.
type Service struct {
	// Name is the name of the Stack or the entry, or of the first Unit of the application.
	Name string
	// Units are sorted. The caller must not modify them.
	Units []string
	// Stack is set for a Stack, and Declared for an entry of policy.serviceUnits.
	Stack, Declared bool
}

// ServiceOf returns the service of a Unit. An undeclared direct Unit that the Graph does not have is a service of its own.
func (g *Graph) ServiceOf(unit string) Service {
	if stack := resource.StackOf(unit); stack != "" {
		return Service{Name: stack, Units: g.membersOf(stack), Stack: true}
	}
	if name := g.declared.ServiceOf(unit); name != "" {
		return Service{Name: name, Units: union(where(g.declared[name], g.has), []string{unit}), Declared: true}
	}
	return g.applicationOf(unit)
}

// Service returns the service that a user means by a name: a Stack, or else a declared service, or else the service of the direct Unit
// of that name. It returns false if the Graph has no Unit of such a service.
func (g *Graph) Service(name string) (Service, bool) {
	if name == "" || resource.StackOf(name) != "" {
		return Service{}, false
	}
	for _, unit := range slices.Concat(g.membersOf(name), g.declared[name], []string{name}) {
		if g.has(unit) {
			return g.ServiceOf(unit), true
		}
	}
	return Service{}, false
}

// AllServices returns the Services of all Units.
func (g *Graph) AllServices() []Service { return g.Services(g.units.Names()) }

// SameService reports whether two Units belong to one service.
func (g *Graph) SameService(a, b string) bool {
	if g.declared.Assigned(a) || g.declared.Assigned(b) {
		return g.declared.Joins(a, b)
	}
	return g.ServiceOf(a).Name == g.ServiceOf(b).Name
}

// Services returns the services of some Units, each once, in the order of the sorted Units.
func (g *Graph) Services(units []string) (services []Service) {
	seen := map[serviceID]bool{}
	for _, unit := range union(units) {
		if service := g.ServiceOf(unit); !seen[service.id()] {
			seen[service.id()] = true
			services = append(services, service)
		}
	}
	return services
}

// ServiceNames returns the names of the Services of some Units.
func (g *Graph) ServiceNames(units []string) (names []string) {
	for _, service := range g.Services(units) {
		names = append(names, service.Name)
	}
	return names
}

// WholeServices returns some Units together with the other Units of their services, sorted.
func (g *Graph) WholeServices(units []string) []string {
	all := slices.Clone(units)
	for _, service := range g.Services(units) {
		all = append(all, service.Units...)
	}
	return union(all)
}

// A serviceID identifies a service. A name does not, because a direct Unit can share it with a Stack or a declared service.
type serviceID struct {
	name            string
	stack, declared bool
}

func (s Service) id() serviceID { return serviceID{name: s.Name, stack: s.Stack, declared: s.Declared} }

func (g *Graph) idOf(unit string) serviceID { return g.ServiceOf(unit).id() }
