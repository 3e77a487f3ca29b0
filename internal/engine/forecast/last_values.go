package forecast

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A producer that changes may get no plan. This file decides whether its error is final, and how its consumers are planned then.

// failsCheck reports whether a Unit has an error that no unknown value excuses, or is not planned because of such an error in a producer.
func (k *knowledge) failsCheck(name string) bool { return k.hasFinalError(name, map[string]bool{}) }

// hasFinalError is failsCheck. seen holds the Units that the search has visited.
func (k *knowledge) hasFinalError(name string, seen map[string]bool) bool {
	d, plan := k.decision(name), k.plans[name]
	if d == nil || seen[name] {
		return false
	}
	seen[name] = true
	switch {
	case d.Err != nil, k.absentValue(name) != nil:
		return true
	case plan == nil, plan.result.Is(report.Waiting):
		return slices.ContainsFunc(substituted(d), func(ref *expression.Reference) bool { return k.hasFinalError(ref.Unit, seen) })
	}
	return plan.result.Is(report.Failed) && !k.excuses(name)
}

// hiddenAbsences returns a warning for each dryFallback of a Unit which hides that the producer's plan lacks the value. The reason of any
// other reference says so.
func (k *knowledge) hiddenAbsences(name string) (warnings []*report.Explanation) {
	d := k.decision(name)
	if d == nil {
		return nil
	}
	for _, ref := range d.Fallbacks {
		if expression.LacksPlanned(k.predictions[ref.Unit].result, ref.Pointer) {
			e := report.Explain("the plan of `%s` lacks `%s`, so the deployment fails unless that value appears", ref.Unit, ref.Pointer)
			warnings = append(warnings, e.Advising("check the reference for a misspelt key"))
		}
	}
	return warnings
}

// absentValue returns an error if a Unit reads a value that the plan of its producer rules out. Its deployment would fail with that
// error, after the producer's.
func (k *knowledge) absentValue(name string) error {
	d := k.decision(name)
	if d == nil || d.Declaration == nil || k.static {
		return nil
	}
	for _, ref := range substituted(d) {
		if ref.Kind == expression.FromReceipt && k.rulesOut(ref) {
			return d.Declaration.Locate(expression.AbsentError(ref, k.predictions[ref.Unit].firm()))
		}
	}
	return nil
}

// rulesOut reports whether a producer has an exact plan that lacks the key of a fromReceipt, or is in another environment and does not
// observe the output. The builder finds the latter for the producers of this environment. A planned value that the reference cannot format
// is ruled out too.
func (k *knowledge) rulesOut(ref *expression.Reference) bool {
	plan, result := k.plans[ref.Unit], k.predictions[ref.Unit].firm()
	if value := expression.PlannedAt(result, ref.Pointer); value != nil {
		return ref.Refuses(value)
	}
	if !plan.isExact() || plan.unit == nil {
		return false
	}
	if resource.IsExternal(ref.Unit) && resource.CheckResultPointer(plan.unit.Kind, plan.unit.Spec, ref.Pointer) != nil {
		return true
	}
	knowsKeys := !plan.provisional() && k.drivers.Capabilities(plan.unit.Kind).ProposesChanges
	return knowsKeys && expression.LacksPlanned(result, ref.Pointer)
}

// withoutPlan returns the result of a Unit whose driver is not asked, because an error has left one of its values unknown. That plan would
// announce replacements which the corrected commit does not make. A Unit that has never run has nothing to replace.
func (k *knowledge) withoutPlan(t runner.Task) (_ report.UnitResult, skipped bool) {
	name := t.Unit.Name
	waits := k.fallbacksOfFailed(name)
	if t.Receipt() == nil || (len(waits) == 0 && k.absentValue(name) == nil) {
		return report.UnitResult{}, false
	}
	return report.UnitResult{Unit: name, Kind: t.Unit.Kind, Outcome: report.Waiting, Reason: waitsOn(k.awaited(waits)),
		Forecast: &report.Forecast{Certainty: report.Deferred}}, true
}

// fallbacksOfFailed returns the references of a Unit that have taken their dryFallback in place of a value of a failed producer.
func (k *knowledge) fallbacksOfFailed(name string) (waits []*expression.Unavailable) {
	d := k.decision(name)
	if d == nil || k.static {
		return nil
	}
	for _, ref := range d.Fallbacks {
		if !ref.DeclaresStateRead() && k.failsCheck(ref.Unit) {
			waits = append(waits, &expression.Unavailable{Reference: ref, Cause: expression.NotPlanned, Producer: ref.Unit})
		}
	}
	return waits
}

// usesLastValues reports whether the finished plan of a Unit with assumed values has used a last value in place of an unknown one.
func (k *knowledge) usesLastValues(name string) bool {
	if k.static || k.plans[name].inexact != "" {
		return true
	}
	d := k.decision(name)
	return d != nil && slices.ContainsFunc(d.Assumed, func(w *expression.Unavailable) bool { return k.valueOf(w.Reference).keepsLast })
}

// stateGap explains why a Unit was planned with the stored state of a producer that will change, or returns "". No unknown value can
// take the place of that state.
func (k *knowledge) stateGap(name string) string {
	d := k.decision(name)
	if d == nil || k.static {
		return ""
	}
	for _, ref := range substituted(d) {
		plan := k.plans[ref.Unit]
		hasPlan := plan != nil && plan.result.Outcome == report.Planned
		if ref.DeclaresStateRead() && !hasPlan && !k.valueOf(ref).keepsLast {
			return "it reads the state of " + ref.Unit + ", which is not planned"
		}
	}
	return ""
}
