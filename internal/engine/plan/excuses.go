package plan

import (
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// excuses reports whether the plan of a Unit has failed, perhaps only because its producers are not deployed yet (docs/spec/review-rules.md,
// "Errors of a consumer's plan"). Such a failure does not fail the check.
func (k *forecast) excuses(name string) bool {
	plan := k.plans[name]
	if plan == nil || plan.result.Outcome != report.Failed || plan.failsAnyway {
		return false
	}
	if d := k.decision(name); d != nil && d.Err != nil {
		return false
	}
	return k.approximates(name) || len(k.changingOutputs(name)) > 0
}

// excuse reports a Unit whose failure is excused as not planned.
func (s *summary) excuse(r *report.UnitResult) {
	f := r.Forecast
	if r.Outcome != report.Failed || f.Certainty == report.Deferred || !s.known.excuses(r.Unit) {
		return
	}
	r.Outcome = report.Waiting
	f.Certainty = report.Deferred
	r.Reason = waitsOn(f.Awaited).And(reason.FailsWithUnknownValues.List())
}
