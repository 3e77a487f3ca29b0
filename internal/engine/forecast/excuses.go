package forecast

import (
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// excuses reports whether the plan of a Unit has failed, perhaps only because its producers are not deployed yet. Such a failure does not
// fail the check.
func (k *knowledge) excuses(name string) bool {
	plan := k.plans[name]
	if plan == nil || plan.result.Outcome != report.Failed || plan.failsAnyway {
		return false
	}
	if d := k.decision(name); d != nil && d.Err != nil {
		return false
	}
	return k.approximates(name) || len(k.changingOutputs(name)) > 0 || len(k.changingStates(name)) > 0
}

// changingStates returns the references with which a planned Unit declares that it reads the state of a producer, if that producer or one
// before it changes. Such a reference usually has a value or a dryFallback, so the Unit does not wait for it.
func (k *knowledge) changingStates(name string) (reads []*expression.Unavailable) {
	d, upstream := k.decision(name), k.plans[name].upstream
	changes := upstream.WritesResources || upstream.Inexact || len(upstream.States) > 0
	isAuthored := d != nil && d.Declaration != nil && d.Declaration.Unit != nil
	if !changes || !isAuthored {
		return nil
	}
	for _, template := range d.Declaration.Unit.Templates() {
		_ = expression.Walk(template.Pointer, template.Node, func(ref *expression.Reference) error { // the build has reported invalid references
			if ref.DeclaresStateRead() && (resource.IsExternal(ref.Unit) || k.awaitsDeployment(ref.Unit)) {
				reads = append(reads, &expression.Unavailable{Reference: ref, Cause: expression.NotPlanned, Producer: ref.Unit})
			}
			return nil
		})
	}
	return reads
}

// deferred returns the result of a Unit whose failure is excused, with the values that its plan lacks.
func (k *knowledge) deferred(r report.UnitResult) report.UnitResult {
	f := *r.Forecast
	f.Certainty = report.Deferred
	if len(f.Awaited) == 0 {
		f.Awaited = k.awaited(k.changingStates(r.Unit))
	}
	r.Forecast, r.Reason = &f, waitsOn(f.Awaited).And(reason.FailsWithUnknownValues.List())
	return r
}
