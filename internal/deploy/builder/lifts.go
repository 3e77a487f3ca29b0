package builder

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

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
		requested := e.requestedUnits(view)
		return func(unit string) bool { return slices.Contains(requested, unit) }, true
	}
	return e.Documents.selects, e.Documents.selected != nil
}
