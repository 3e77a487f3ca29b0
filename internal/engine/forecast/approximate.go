package forecast

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// A Unit that waits for an unknown value may still make a dangerous change, such as replacing a database. So after
// all exact plans, these Units are planned with assumed values and reported as approximate. Candidates with assumed
// values are never published.

// approximate starts the second round: it rebuilds the candidate with assumed values. It returns false if that round has run
// already, or if no selected Unit waits.
func (p *planning) approximate(ctx context.Context) (bool, error) {
	if p.known.secondRound || !p.known.anyWaits(p.units().Covered()) {
		return false, nil
	}
	p.certain = p.known.candidate
	p.certainNext = p.known.next
	p.known.secondRound = true
	p.tracker.Touch(p.units().Covered()...) // waiting Units no longer block their consumers
	if err := p.rebuild(ctx); err != nil {
		if ctx.Err() != nil {
			return false, ctx.Err()
		}
		p.unassumable = true
	}
	return true, nil
}

// anyWaits reports whether a Unit in a sorted list waits for values.
func (k *knowledge) anyWaits(scope []string) bool {
	return slices.ContainsFunc(k.candidate.Decisions, func(d desired.Decision) bool {
		_, covered := slices.BinarySearch(scope, d.Unit)
		return covered && len(d.Waits) > 0
	})
}

// approximates reports whether a Unit's plan is approximate: its document holds assumed values.
func (k *knowledge) approximates(name string) bool {
	d := k.decision(name)
	return d != nil && len(d.Assumed) > 0
}

// asPlanned returns a decision in which the references that the Unit's plan has left unknown are assumed values, and no longer fallbacks.
func (k *knowledge) asPlanned(d desired.Decision) desired.Decision {
	plan := k.plans[d.Unit]
	if plan == nil {
		return d
	}
	fallbacks := d.Fallbacks
	d.Fallbacks, d.Assumed = nil, slices.Clone(d.Assumed)
	for _, ref := range fallbacks {
		if slices.Contains(plan.leftUnknown, ref.At) {
			d.Assumed = append(d.Assumed, &expression.Unavailable{Reference: ref, Cause: expression.NotPlanned, Producer: ref.Unit})
		} else {
			d.Fallbacks = append(d.Fallbacks, ref)
		}
	}
	return d
}

// awaited describes the values that a Unit waits for.
func (k *knowledge) awaited(waits []*expression.Unavailable) []report.Awaited {
	var out []report.Awaited
	for _, w := range waits {
		out = append(out, report.Awaited{Value: valueName(w.Reference), At: "/spec" + w.Reference.At, Cause: k.cause(w)})
	}
	return out
}

// reportApproximate logs the Units that were planned with assumed values.
func (s *summary) reportApproximate(run report.Run) {
	for _, r := range run.Units {
		if r.Forecast != nil && r.Forecast.Certainty == report.Approximate {
			s.report.Emit(report.Note{Word: "APPROX", Unit: r.Unit, Text: r.Reason.String()})
		}
	}
	if warning := phrase.Plain().OldValues(run); warning != "" {
		s.report.Emit(report.Notef("NOTE", "%s", warning).AsRoutine())
	}
}
