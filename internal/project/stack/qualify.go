package stack

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Concrete returns the authored document of a Stack's Unit. References to the Stack's other Units get their qualified names: in the
// Stack "shop", "db" becomes "shop/db". References inside a dryFallback are left unchanged.
func Concrete(stack string, unit Unit, all []Unit) *document.Node {
	spec := qualifyDependencies(unit, stack, all)
	spec = qualifyOutputs(unit, spec, stack, all)
	spec = qualify(spec, stack, all)
	return document.NewMap(
		document.NewField("apiVersion", document.NewString(unit.APIVersion)),
		document.NewField("kind", document.NewString(unit.Kind)),
		document.NewField("metadata", document.NewMap(document.NewField("name", document.NewString(unit.Name)))),
		document.NewField("spec", spec))
}

// qualifyDependencies returns a Unit's spec with the Stack's name added to its siblings in dependsOn and rerunAfter. The Unit's own
// name stays unchanged, so that validation refuses it.
func qualifyDependencies(unit Unit, stack string, all []Unit) *document.Node {
	qualified := func(name *document.Node) *document.Node {
		if name.Str() == unit.Name || !hasUnit(all, name.Str()) {
			return name
		}
		sibling := *name
		sibling.Text = stack + "/" + name.Text
		return &sibling
	}
	spec := unit.Spec
	for _, field := range resource.DependencyFields {
		if spec.Has(field) {
			spec = spec.With(field, spec.Get(field).Mapped(qualified))
		}
	}
	return spec
}

// qualifyOutputs adds the Stack's name to each fromOutput producer that is another Unit of the same Stack.
func qualifyOutputs(unit Unit, spec *document.Node, stack string, all []Unit) *document.Node {
	return resource.RenameProducers(unit.Kind, spec, func(environment, name string) (string, string) {
		if environment == "" && name != unit.Name && hasUnit(all, name) {
			name = stack + "/" + name
		}
		return environment, name
	})
}

// QualifyFallbacks also qualifies the references inside the dryFallback values of a concrete spec, and returns spec itself if there
// are none. The result is for resolving only: input hashes cover the form that Concrete returns.
func QualifyFallbacks(spec *document.Node, stack string, all []Unit) *document.Node {
	for _, kind := range qualifiedKinds {
		target := spec.Get(string(kind))
		if fallback := target.Get("dryFallback"); fallback != nil {
			if qualified := QualifyFallbacks(qualify(fallback, stack, all), stack, all); qualified != fallback {
				return spec.With(string(kind), target.With("dryFallback", qualified))
			}
			return spec
		}
	}
	return spec.Mapped(func(child *document.Node) *document.Node { return QualifyFallbacks(child, stack, all) })
}

var qualifiedKinds = []expression.Kind{expression.FromReceipt, expression.FromArtifact, expression.FromPromotion}

// qualify rewrites the references to the Stack's own Units from NAME to STACK/NAME. References to another environment stay
// unchanged.
func qualify(n *document.Node, stack string, own []Unit) *document.Node {
	for _, kind := range qualifiedKinds {
		target := n.Get(string(kind))
		if target == nil {
			continue
		}
		unit := target.Get("unit")
		if unit == nil || target.Has("environment") || !hasUnit(own, unit.Str()) {
			return n
		}
		renamed := *unit
		renamed.Text = stack + "/" + unit.Text
		return n.With(string(kind), target.With("unit", &renamed))
	}
	return n.Mapped(func(child *document.Node) *document.Node { return qualify(child, stack, own) })
}

func hasUnit(units []Unit, name string) bool {
	return slices.ContainsFunc(units, func(u Unit) bool { return u.Name == name })
}
