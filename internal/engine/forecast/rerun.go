package forecast

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A test runs again after each run of a Unit in its rerunAfter that has changed resources or recorded another result. A plan calls a test
// unchanged only if it can rule out both.

// rerunReason explains why a clean test will or may run, or returns nil.
func (k *knowledge) rerunReason(test string) (why reason.List) {
	if producer := k.next.RerunDue(test); producer != "" { // for a Unit that is only published, the candidate decides
		return reason.RerunsAfter.About(producer)
	}
	for _, producer := range k.next.Unit(test).RerunAfter() {
		switch {
		case k.willChange(producer), k.recordsOtherResult(producer):
			return reason.RerunsAfter.About(producer)
		case k.approximates(producer):
			why = why.Or(reason.MayRerunAfter.About(producer))
		}
	}
	return why
}

// recordsOtherResult reports whether a planned Unit will record other outputs, or another directory, than its last run did.
func (k *knowledge) recordsOtherResult(name string) bool {
	plan := k.plans[name]
	if plan == nil || plan.result.Outcome != report.Planned || plan.receipt == nil {
		return false
	}
	last := plan.receipt.Result
	if path := last.Path("applied", "path").Str(); path != "" && path != resource.AppliedPath(plan.unit.Spec) {
		return true
	}
	planned, recorded := k.predictions[name].result.Get("outputs"), last.Get("outputs")
	hasOutputs := len(planned.Fields())+len(recorded.Fields()) > 0
	return hasOutputs && !document.Equal(planned, recorded)
}
