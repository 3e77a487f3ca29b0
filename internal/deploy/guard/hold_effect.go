package guard

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A HoldEffect is the effect of the holds on a request, as its own guards find it. Predictions and advice use it, so that they never
// judge a hold themselves. The zero value stops nothing.
type HoldEffect struct {
	// Refusal is set if the request is declined as a whole.
	Refusal *HeldError
	// LeftOut are the held services, and those that cannot be released without them.
	LeftOut selection.Exclusions
	// Later are frozen Units that wait for a producer at first. The guard refuses their documents once that has run.
	Later []string
}

// Stops reports whether the request does not apply the document of a Unit or a Stack.
func (s HoldEffect) Stops(name string) bool {
	return s.Refusal != nil || s.LeftOut.Has(name) || slices.ContainsFunc(slices.Concat(s.LeftOut.Units(), s.Later), belongsTo(name))
}

// Spares reports whether a selection can deploy the change of a Unit or a Stack, although the whole request is declined.
func (s HoldEffect) Spares(name string) bool {
	return s.Refusal != nil && s.Refusal.Others != nil && slices.ContainsFunc(s.Refusal.Others.Covered, belongsTo(name))
}

// Causes returns the Units whose holds stop the request or a part of it, sorted.
func (s HoldEffect) Causes() []string {
	held := slices.DeleteFunc(slices.Clone(s.LeftOut), func(service selection.Exclusion) bool { return service.Cause != selection.Held })
	units := slices.Concat(held.Units(), s.Later)
	if s.Refusal != nil {
		units = append(units, s.Refusal.Units...)
	}
	slices.Sort(units)
	return slices.Compact(units)
}

// Behind returns the Units of the service that the change of a Unit waits with, or nil.
func (s HoldEffect) Behind(unit string) []string {
	leftOut := s.LeftOut
	if s.Refusal != nil {
		leftOut = s.Refusal.Services
	}
	for _, service := range leftOut {
		if slices.Contains(service.Units, unit) {
			return service.Behind
		}
	}
	return nil
}

// belongsTo returns a test for the Unit with a name, and for the Units of the Stack with that name.
func belongsTo(name string) func(unit string) bool {
	return func(unit string) bool { return unit == name || resource.StackOf(unit) == name }
}
