package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Unit that waits for an unknown value may still replace a database. After all exact plans, such Units are planned with their
// producers' last recorded values and reported as approximate. Candidates with assumed values are never published.

// approximate rebuilds the candidate with assumed values, once, and reports whether there is more to plan.
func (p *planning) approximate(ctx context.Context) (bool, error) {
	if p.assumed != nil || !p.anyWaits() {
		return false, nil
	}
	p.certain, p.certainNext, p.assumed = p.candidate, p.next, map[string]*document.Node{}
	if err := p.rebuild(ctx); err != nil {
		if ctx.Err() != nil {
			return false, ctx.Err()
		}
		p.candidate = p.certain // only the assumed values are invalid
		return false, nil
	}
	return true, nil
}

// anyWaits reports whether a Unit in scope waits for values.
func (p *planning) anyWaits() bool {
	scope := p.units().Covered()
	return slices.ContainsFunc(p.candidate.Decisions, func(d desired.Decision) bool {
		_, covered := slices.BinarySearch(scope, d.Unit)
		return covered && len(d.Waits) > 0
	})
}

// approximates reports whether a Unit's plan is approximate: its document holds assumed values.
func (p *planning) approximates(name string) bool {
	d := p.decision(name)
	return d != nil && len(d.Assumed) > 0
}

// assumption implements desired.Assumed with the last Receipts, overlaid with planned outputs.
type assumption struct{ p *planning }

// Receipt implements desired.Assumed.
func (a assumption) Receipt(unit string) (expression.Evidence, bool) {
	if !a.survives(unit) {
		return expression.Evidence{}, false
	}
	result := document.NewMap()
	owner, local := a.p.view.State.Locate(unit)
	if receipt, err := owner.Receipt(local); err == nil && receipt != nil {
		result = receipt.Result
	}
	for _, plans := range []map[string]*document.Node{a.p.predicted, a.p.assumed} {
		if known := plans[unit]; known != nil {
			outputs := result.Get("outputs")
			if outputs == nil {
				outputs = document.NewMap()
			}
			for _, f := range known.Get("outputs").Fields() {
				outputs = outputs.With(f.Key, f.Value)
			}
			result = result.With("outputs", outputs)
		}
	}
	return expression.Evidence{Document: result, Fingerprint: apply.PlannedBlob}, len(result.Fields()) > 0
}

// Artifact implements desired.Assumed.
func (a assumption) Artifact(ref *expression.Reference) (expression.Evidence, bool) {
	if !a.survives(ref.Unit) {
		return expression.Evidence{}, false
	}
	wanted := resource.GVK{APIVersion: ref.APIVersion, Kind: ref.ArtifactKind}
	owner, local := a.p.view.State.Locate(ref.Unit)
	payload, err := observed.ArtifactsOf(owner).LastValue(local, ref.Name, wanted)
	if err != nil || payload == nil {
		return expression.Evidence{}, false
	}
	return expression.Evidence{Document: payload, Fingerprint: apply.PlannedBlob}, true
}

// survives reports whether a producer still exists after the converge.
func (a assumption) survives(unit string) bool {
	owner, local := a.p.next.Locate(unit)
	if owner == nil {
		return false
	}
	u := owner.Unit(local)
	return u != nil && u.Metadata.Deletion == nil || a.p.recreated(unit)
}

// awaited describes the values that a Unit waits for.
func (p *planning) awaited(waits []*expression.Unavailable) []report.Awaited {
	var out []report.Awaited
	for _, w := range waits {
		out = append(out, report.Awaited{Value: valueName(w.Reference), At: "/spec" + w.Reference.At, Cause: p.cause(w)})
	}
	return out
}

// reportApproximate logs the Units that were planned with assumed values.
func (p *planning) reportApproximate(results []report.UnitResult) {
	for _, r := range results {
		if r.Forecast != nil && r.Forecast.Certainty == report.Approximate {
			p.svc.Report.Emit(report.PlanApproximate{Unit: r.Unit, Reason: r.Reason})
		}
	}
}

var _ desired.Assumed = assumption{}
