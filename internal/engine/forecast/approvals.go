package forecast

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// approvals finds the Units that may need a manual approval when they are deployed. A converge compares each Unit's changes
// with the reviewed plan, so it can stop at a Unit whose plan was incomplete or missing.
type approvals struct {
	known *knowledge
	// reviewedLater is set if the Units that wait get pull requests of their own.
	reviewedLater bool
	reasons       map[string]string // by Unit
}

// approvalWarnings logs and returns a warning for each Unit that will need an approval after the merge. order lists
// the Units with producers first.
func (s *summary) approvalWarnings(units []report.UnitResult, order []string, reviewedLater bool) (warnings []report.Problem) {
	if !s.known.reviewed {
		return nil
	}
	results := map[string]report.UnitResult{}
	for _, u := range units {
		results[u.Unit] = u
	}
	a := approvals{known: s.known, reviewedLater: reviewedLater, reasons: map[string]string{}}
	for _, name := range order {
		u := s.known.next.Unit(name)
		isReviewed := u == nil || !u.DeliveredExternally()
		if a.reasons[name] = a.reason(results[name]); a.reasons[name] != "" && isReviewed {
			e := report.Explain("the plan of this Unit is incomplete, so a change that it does not show will need approval").Quoting(a.reasons[name])
			if a.repeatsRow(results[name]) {
				e = e.OmittedFromPages().OmittedFromAnnotations()
			}
			warning := e.UnitProblem(report.Warning, name)
			s.report.Emit(warning)
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// repeatsRow reports whether the warning adds nothing to a Unit's row in the table, which says that it is not planned or may change. It
// does add a cause that its driver or another environment gives, and the fact that the policy will stop the deployment.
func (a approvals) repeatsRow(u report.UnitResult) bool {
	plan := a.known.plans[u.Unit]
	hasOwnCause := (plan != nil && plan.inexact != "") || a.known.externalGap(u.Unit) != ""
	policy, _ := a.known.view.Rules.Policy() // the session has read it
	if hasOwnCause || policy.ReviewedPlan == resource.ReviewRequire {
		return false
	}
	return u.Unplanned() || phrase.IsUncertain(u)
}

// reason explains why a Unit may do more than its plan shows, or returns "". The reasons of its producers must be set
// already.
func (a approvals) reason(u report.UnitResult) string {
	known := a.known
	f := u.Forecast
	switch plan := known.plans[u.Unit]; {
	case f == nil, u.Is(report.Failed), f.Teardown && !f.Remade:
		return ""
	case plan != nil && plan.inexact != "":
		return plan.inexact
	case a.reviewedLater:
		return ""
	case f.Remade:
		return "it cannot be planned before the old Unit is torn down"
	case f.Certainty == report.Deferred:
		return "it was not planned: it " + waitsOn(f.Awaited).String()
	}
	for _, producer := range u.Producers {
		if a.reasons[producer] != "" && known.next.Unit(u.Unit) != nil && known.next.Unit(u.Unit).ResolvedInputs().Receipts().Has(producer) {
			return "it reads " + producer + ", whose plan is incomplete"
		}
	}
	return known.externalGap(u.Unit)
}
