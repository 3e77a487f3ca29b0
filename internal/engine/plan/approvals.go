package plan

import "github.com/gitopsctr/gitopsctr/internal/report"

// approvals finds the Units whose deployment the record of a plan will not cover.
type approvals struct {
	p       *planning
	reasons map[string]string // by Unit
}

// approvalWarnings tells reviewers which Units will need approval after the merge, and why.
func (p *planning) approvalWarnings(units []report.UnitResult) (warnings []report.Problem) {
	if !p.recorded {
		return nil
	}
	results := map[string]report.UnitResult{}
	for _, u := range units {
		results[u.Unit] = u
	}
	a := approvals{p: p, reasons: map[string]string{}}
	for _, name := range p.units().Schedule().Order() {
		if a.reasons[name] = a.reason(results[name]); a.reasons[name] != "" {
			warning := report.Problem{Severity: report.Warning, Unit: name,
				Message: name + " will need approval for any change that is not shown here, because " + a.reasons[name]}
			p.svc.Report.Emit(warning)
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// reason explains why a Unit may do more than its plan shows, or returns "". Its producers must have been checked.
func (a approvals) reason(u report.UnitResult) string {
	p, f := a.p, u.Forecast
	// Behind a gate, later levels have their own pull requests unless the merge approves the chain.
	reviewedLater := p.view.Gated() && (p.proposed == nil || p.proposed.chainView == nil)
	switch plan := p.plans[u.Unit]; {
	case f == nil || u.Outcome == report.Failed || f.Teardown && !f.Remade:
		return ""
	case plan != nil && plan.inexact != "":
		return plan.inexact
	case reviewedLater:
		return ""
	case f.Remade:
		return "it cannot be planned before the old Unit is torn down"
	case f.Certainty == report.Deferred:
		return "it was not planned: it waits on " + awaitedValues(f.Awaited)
	}
	for _, producer := range u.Producers {
		if a.reasons[producer] != "" && p.next.Unit(u.Unit) != nil && p.next.Unit(u.Unit).ResolvedInputs().Get("receipts").Has(producer) {
			return "it reads " + producer + ", whose plan is incomplete"
		}
	}
	return p.externalGap(u.Unit)
}
