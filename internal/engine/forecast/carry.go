package forecast

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Under `equalInputs: carry`, a converge does not run a Unit whose input values and files stay the same. It carries the
// last result over to the new document, so the plan skips that Unit too. When in doubt the Unit is planned, because
// `reviewedPlan: require` would block a Unit that runs without a plan.

// equalInputsOf returns the policy by which a converge may record a Unit's last result for its new document, or RunEqual.
func (p *planning) equalInputsOf(ctx context.Context, t runner.Task) runner.EqualInputs {
	name := t.Unit.Name
	if p.forces(name) || p.known.approximates(name) {
		return runner.RunEqual
	}
	if len(t.Preview.Unknown) > 0 || p.known.rereadReason(name) != nil {
		return runner.RunEqual
	}
	if slices.ContainsFunc(t.Unit.ResolvedInputs().Receipts().Keys(), p.known.mayChangeUnrecordedOutputs) {
		return runner.RunEqual
	}
	if t.Equal = p.session.EqualInputs(ctx, p.equalInputs, t); !t.MayRestamp() {
		return runner.RunEqual
	}
	return t.Equal
}

// mayChangeUnrecordedOutputs reports whether a producer may change outputs that its Receipt does not record, such as
// secrets. Their values cannot be compared, so such a change makes the producer's consumers run again. When in doubt, it
// returns true.
func (k *knowledge) mayChangeUnrecordedOutputs(producer string) bool {
	plan := k.plans[producer]
	if e := k.predictions[producer].external; e != nil && (!e.planned || e.inexact) {
		return true
	}
	if plan == nil {
		return false
	}
	owner, unit := k.locate(producer)
	if owner == nil || !plan.isExact() {
		return true
	}
	attempt, err := observed.LastAttempt(owner.Observed.Tree, unit, owner.Predecessors(unit))
	if err != nil || (attempt != nil && attempt.UnrecordedOutputs) {
		return true
	}
	receipt, _ := owner.LastReceipt(unit) // the producer's own status reports an invalid one
	changes := plan.result.Changes
	planned := k.predictions[producer].result.Get("outputs")
	namesTruncated := changes.Outputs > len(changes.OutputNames)
	hasNoPlannedValue := func(output string) bool { return !planned.Has(output) }
	return receipt == nil || namesTruncated || slices.ContainsFunc(changes.OutputNames, hasNoPlannedValue)
}

// carry finishes a Unit without a driver run. Its consumers read its last result.
func (p *planning) carry(t runner.Task) {
	name := t.Unit.Name
	p.known.plans[name] = &unitPlan{carried: true, result: report.UnitResult{Unit: name, Kind: t.Unit.Kind, Outcome: report.Planned}}
	p.settle(name, prediction{result: t.Receipt().Result})
}

// carried reports whether a converge will record a Unit's last result again.
func (k *knowledge) carried(name string) bool { return k.plans[name] != nil && k.plans[name].carried }

// withAppliedPath adds the field /applied/path to the predicted result of a plan that changes resources but no output. A Unit that
// reads the producer's Terraform state may refer to that field only to declare the dependency. If the field stayed unknown,
// that Unit would wait, and the plan could not show that it keeps its last result without running.
func withAppliedPath(predicted *document.Node, u *resource.Unit, plan driver.Plan) *document.Node {
	path := resource.AppliedPath(u.Spec)
	if predicted.Has("applied") || plan.Changes.Outputs > 0 || plan.Inexact != "" {
		return predicted
	}
	if path == "" || resource.CheckResultPointer(u.Kind, nil, "/applied/path") != nil {
		return predicted
	}
	if predicted == nil {
		predicted = document.NewMap()
	}
	return predicted.With("applied", document.NewMap(
		document.NewField("sourceRevision", document.NewString(expression.Placeholder)), document.NewField("path", document.NewString(path))))
}

// reportCarried gives the carried Units the outcome that they will have in the converge, and logs them.
func (s *summary) reportCarried(results []report.UnitResult) {
	var names []string
	for i, r := range results {
		if s.known.carried(r.Unit) && !r.Is(report.Unchanged) { // an unchanged Unit has lost its plan
			results[i] = r.WithOutcome(report.Restamped, reason.ResultWillBeCarried.List())
			names = append(names, r.Unit)
		}
	}
	if len(names) > 0 {
		s.report.Emit(report.Notef("SAME", "%s will not have to run, as the values are the same: %s",
			wording.Count(len(names), "Unit"), wording.List(names)))
	}
}
