package plan

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// approvals finds the Units whose deployment the record of a plan will not cover.
type approvals struct {
	p *planning
	// reasons is by Unit, and candidates by the name of another environment.
	reasons    map[string]string
	candidates map[string]*desired.Candidate
}

// approvalWarnings tells reviewers which Units will need approval after the merge, and why.
func (p *planning) approvalWarnings(ctx context.Context, units []report.UnitResult) (warnings []report.Problem) {
	if !p.recorded {
		return nil
	}
	results := map[string]report.UnitResult{}
	for _, u := range units {
		results[u.Unit] = u
	}
	a := approvals{p: p, reasons: map[string]string{}, candidates: map[string]*desired.Candidate{}}
	for _, name := range p.units().Schedule().Order() {
		if a.reasons[name] = a.reason(ctx, results[name]); a.reasons[name] != "" {
			warning := report.Problem{Severity: report.Warning, Unit: name,
				Message: name + " will need approval for any change that is not shown here, because " + a.reasons[name]}
			p.svc.Report.Emit(warning)
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// reason explains why a Unit may do more than its plan shows, or returns "". Its producers must have been checked.
func (a approvals) reason(ctx context.Context, u report.UnitResult) string {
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
	if changed := a.changedExternalProducers(ctx, u.Unit); len(changed) > 0 {
		return "it is planned with the deployed values of " + strings.Join(changed, ", ") + ", which this commit changes"
	}
	return ""
}

// changedExternalProducers returns a Unit's producers in other environments that the planned commit would deploy again.
func (a approvals) changedExternalProducers(ctx context.Context, name string) (changed []string) {
	u := a.p.next.Unit(name)
	if u == nil || a.p.view.Gated() {
		return nil
	}
	for _, producer := range u.ExternalProducers() {
		environment, unit := resource.SplitExternal(producer)
		if _, built := a.candidates[environment]; !built {
			a.candidates[environment], _ = a.p.candidateOf(ctx, environment) // that environment's own plan reports errors
		}
		if d, _ := a.candidates[environment].Decision(unit); d.Changed || len(d.Waits) > 0 {
			changed = append(changed, producer)
		}
	}
	return changed
}

// candidateOf builds the desired state of another environment from the planned commit. No driver runs.
func (p *planning) candidateOf(ctx context.Context, name string) (*desired.Candidate, error) {
	r := apply.Request{Target: environment.Target{Environment: name, Revision: p.request.Revision},
		Authored: true, Default: true, SourceRevision: p.request.SourceRevision, Dry: true, Untrusted: p.request.Untrusted}
	scope, err := p.svc.Environments.Open(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	a, view, err := p.svc.Apply.Read(ctx, scope, r)
	if err != nil {
		return nil, err
	}
	a.FinishesDeletions = true
	return a.Candidate(ctx, view)
}
