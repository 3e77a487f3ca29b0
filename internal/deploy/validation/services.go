package validation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// checkServices compares the policy.serviceUnits of an Environment with its Units and Stacks.
func (v *validation) checkServices(env *resource.Environment, g *unitGraph) {
	const pointer = "/spec/policy/serviceUnits"
	services := env.Document.Path("spec", "policy", "serviceUnits").Fields()
	direct := v.units[env.Name]
	movedFrom := map[string]bool{}
	for _, u := range direct {
		movedFrom[u.MovedFrom()] = true
	}
	for _, service := range services {
		at := pointer + "/" + document.PointerToken(service.Key)
		if g.hasStack(service.Key) {
			v.problems.fail(&document.Error{File: env.File, Line: service.Line, Column: service.Column, Pointer: at,
				Message: "the Stack " + service.Key + " is a service of this name already", Fix: "give this service another name"})
		}
		if u := direct[service.Key]; u != nil && !lists(service.Value, service.Key, u.MovedFrom()) {
			v.problems.warn(&document.Error{File: env.File, Line: service.Line, Column: service.Column, Pointer: at,
				Message: fmt.Sprintf("the service %s does not contain the Unit %[1]s, so --service %[1]s and --unit %[1]s select different Units", service.Key),
				Fix:     "add the Unit to it, or give the service another name"})
		}
		for i, item := range service.Value.Items() {
			unit := item.Str()
			if g.mayDefine(unit) || movedFrom[unit] {
				continue
			}
			near := wording.Nearest(unit, slices.Sorted(maps.Keys(direct)))
			fix := cmp.Or(wording.Suggestion(near), "correct the name, or remove it")
			v.problems.warn(&document.Error{File: env.File, Line: item.Line, Column: item.Column, Pointer: fmt.Sprintf("%s/%d", at, i),
				Message: fmt.Sprintf("%s has no direct Unit %q", env.Name, unit), Fix: fix})
		}
	}
}

// checkGrouping warns about the values of policy.services and policy.promoteService that ask for other services than there are.
func (v *validation) checkGrouping(env *resource.Environment, g *unitGraph) {
	policy := env.Document.Path("spec", "policy")
	needsEntry := policy.Get("services").Str() != "named"
	for _, field := range []string{"services", "promoteService"} {
		value := policy.Get(field)
		if value == nil || value.Str() == "named" {
			continue
		}
		fix := "remove the field"
		if services, found := g.selectable(env).DeclaringGroups(); found && needsEntry {
			fix += "; to keep connected Units in one service, set " + services.Line()
			needsEntry = false
		}
		v.problems.warn(&document.Error{File: env.File, Line: value.Line, Column: value.Column, Pointer: "/spec/policy/" + field,
			Message: value.Str() + " has no effect, because each service is released, held and rolled back by itself", Fix: fix})
	}
}

// selectable returns the valid Units with the services that an Environment declares.
func (g *unitGraph) selectable(env *resource.Environment) *selection.Graph {
	units := selection.Map{}
	for name, u := range g.units {
		units[name] = selection.Authored(u)
	}
	return selection.New(units, env.Policy.ServiceUnits)
}

// lists reports whether the Units of a declared service include one of some names.
func lists(units *document.Node, names ...string) bool {
	return slices.ContainsFunc(units.Items(), func(item *document.Node) bool { return slices.Contains(names, item.Str()) })
}
