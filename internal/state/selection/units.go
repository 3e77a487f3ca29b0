package selection

import (
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// OfState returns the Graph of the desired Units, with the services of the state.
func OfState(state *observed.State) *Graph { return New(DesiredUnits(state), state.ServiceUnits) }

// DesiredUnits returns the Units of a state.
func DesiredUnits(state *observed.State) Units { return desiredUnits{state} }

type desiredUnits struct{ *observed.State }

func (d desiredUnits) Lookup(name string) (Unit, bool) {
	return Desired(d.State, name), d.Unit(name) != nil
}

// Desired returns the edges of a Unit's desired document, including the order that its template gives. It returns no edges for a Unit
// that is not desired.
func Desired(state *observed.State, name string) Unit {
	u := state.Unit(name)
	if u == nil {
		return Unit{}
	}
	return Unit{Producers: union(u.Producers(), state.Roots.TemplateDependencies(u)), Tested: u.RerunAfter(),
		Artifacts: u.ResolvedInputs().ArtifactProducers(), CanBeTest: canBeTest(u.Kind)}
}

// Authored returns the edges of an authored document.
func Authored(u *resource.AuthoredUnit) Unit {
	node := Unit{Producers: desired.Producers(u), Tested: u.RerunAfter(), CanBeTest: canBeTest(u.Kind)}
	_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // validation reports parse errors
		if r.Kind == expression.FromArtifact {
			node.Artifacts = append(node.Artifacts, r.Unit)
		}
		return nil
	})
	return node
}

func canBeTest(name string) bool {
	kind, _ := resource.UnitKindOf(name) // validation reports an unknown one
	return kind.CanBeTest
}

// Merge returns the Unit with the edges of another of its documents added.
func (u Unit) Merge(other Unit) Unit {
	u.Producers = union(u.Producers, other.Producers)
	u.Artifacts = union(u.Artifacts, other.Artifacts)
	u.Tested = union(u.Tested, other.Tested)
	u.CanBeTest = u.CanBeTest || other.CanBeTest
	return u
}

// Named returns those of the known Units that --unit and --stack name, sorted. A Stack stands for its Units. --unit accepts a Stack too
// unless a Unit has that name, so that one input can select any service.
func Named(known, units, stacks []string) []string {
	isKnown, inUnits, inStacks := setOf(known), setOf(units), setOf(stacks)
	return where(known, func(name string) bool {
		stack := resource.StackOf(name)
		stackAsUnit := inUnits[stack] && !isKnown[stack]
		stackNamed := stack != "" && (stackAsUnit || inStacks[stack])
		return stackNamed || inUnits[name]
	})
}
