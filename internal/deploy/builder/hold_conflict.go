package builder

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A HoldConflict describes the frozen Units that a candidate would change, and the remedies.
type HoldConflict struct {
	// Units are the frozen Units that would change. Holds are the holds that freeze them.
	Units []string
	Holds holds.List
	// Lift frees the Units.
	Lift remedy.Remedy
	// Others deploys the other Units that would change and can be deployed on their own. It is nil if there are none.
	Others *remedy.Remedy
	// Services are the services of the Units, and those that wait with them.
	Services selection.Exclusions
}

// HoldConflict returns the conflict between the candidate and the holds of a view, or nil if it changes no frozen Unit.
func (r Result) HoldConflict(ctx context.Context, view *environment.View) *HoldConflict {
	units := r.refused(ctx, view)
	if len(units) == 0 {
		return nil
	}
	freezing := view.Origins().Freezing(units)
	lift := r.liftFor(view, freezing, units)
	held := heldBy(freezing, lift).Exclude(r.servicesOf(view, units)...)
	waiting, _ := r.waitingWith(ctx, view, held, units)
	return &HoldConflict{Units: units, Holds: freezing, Lift: lift, Services: slices.Concat(held, waiting), Others: deployingAnyway(waiting)}
}

// heldBy returns the obstacle of a service that some holds freeze. lift ends them.
func heldBy(freezing holds.List, lift remedy.Remedy) selection.Obstacle {
	return selection.Obstacle{Cause: selection.Held, Remedy: &lift, Because: freezing.Explain("it is on hold")}
}

// HeldServices returns the exclusion of the services of some frozen desired Units, each with the lift of its holds.
func HeldServices(view *environment.View, frozen []string) (held selection.Exclusions) {
	if len(frozen) == 0 {
		return nil
	}
	for _, service := range selection.OfState(view.State).Services(frozen) {
		freezing := view.Origins().Freezing(service.Units)
		held = append(held, heldBy(freezing, freezing.Remedy()).Exclude(service)...)
	}
	return held
}

// liftFor returns the lift that lets the request change some refused Units. If the request has a selection, the lift frees only those and
// the selected Units of their services, so that an urgent fix does not end a freeze.
func (e Expansion) liftFor(view *environment.View, freezing holds.List, refused []string) remedy.Remedy {
	isSelected, selective := e.selection(view)
	units := slices.Clone(refused)
	for _, service := range e.servicesOf(view, refused) {
		units = append(units, slices.DeleteFunc(slices.Clone(service.Units), func(unit string) bool { return !isSelected(unit) })...)
	}
	lift := selection.NamedServices(view.State).Selecting(freezing.Remedy(), units)
	lift.Entire = !selective || len(freezing.After(holds.Lift{IDs: lift.Holds, Units: units})) == 0
	return lift
}

// selection returns a test for the Units that the request selects, and reports whether it has a selection.
func (e Expansion) selection(view *environment.View) (isSelected func(unit string) bool, selective bool) {
	if p := e.builder.Promoting; p != nil && p.Proven != nil && p.Proven.Selection.Limited() {
		requested := e.RequestedUnits(view)
		return func(unit string) bool { return slices.Contains(requested, unit) }, true
	}
	return e.Documents.selects, e.Documents.selected != nil
}

// RequestedUnits returns the Units that the request is about, or nil for the whole environment.
func (e Expansion) RequestedUnits(view *environment.View) []string {
	if p := e.builder.Promoting; p != nil && p.Proven != nil && p.Proven.Selection.Limited() {
		released := slices.Sorted(maps.Keys(p.Proven.Units))
		named := selection.Named(released, p.Proven.Selection.Units, p.Proven.Selection.Stacks)
		return selection.New(e.Documents.Edges, view.State.ServiceUnits).Lift(named, released)
	}
	partition := cmp.Or(e.builder.Request.Partition, e.Documents.stacksOf)
	if partition == "" && (e.builder.Request.Authored || e.Documents.FromDesiredState) {
		return nil
	}
	units := []string{}
	for _, name := range view.State.Names() {
		member := partition != "" && view.State.Roots.PartitionOf(view.State.Unit(name)) == partition
		if member || (!e.Documents.FromDesiredState && e.Documents.Defines(name)) {
			units = append(units, name)
		}
	}
	for name := range e.Documents.Given {
		if view.State.Unit(name) == nil {
			units = append(units, name)
		}
	}
	return units
}
