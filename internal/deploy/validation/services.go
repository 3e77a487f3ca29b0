package validation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// checkServices compares the policy.serviceUnits of an Environment with its Units and Stacks.
func (v *validation) checkServices(env *resource.Environment, g *unitGraph) {
	const pointer = "/spec/policy/serviceUnits"
	services := env.Document.Path("spec", "policy", "serviceUnits").Fields()
	if len(services) == 0 {
		return
	}
	if !env.Policy.Independent() {
		v.problems.warn(&document.Error{File: env.File, Line: services[0].Line, Column: services[0].Column, Pointer: pointer,
			Message: "has no effect, because the services of " + env.Name + " are not independent", Fix: "add services: named to the policy"})
	}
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

// lists reports whether the Units of a declared service include one of some names.
func lists(units *document.Node, names ...string) bool {
	return slices.ContainsFunc(units.Items(), func(item *document.Node) bool { return slices.Contains(names, item.Str()) })
}
