package forecast

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// fromOutput passes a producer's output, typically a secret, to a consumer when its driver runs. The value is not in the
// consumer's document, so that document stays the same when the output changes. A converge runs the consumer again
// nevertheless. The plan must therefore include it too, with the changing outputs unknown.

// An outputFate is the effect of a producer's apply on one of its outputs, as a consumer sees it. The values are
// ordered by impact.
type outputFate int

const (
	outputStays outputFate = iota
	// outputReread means that the value stays, but the consumer runs anyway. When any output that Receipts do not record
	// changes, all readers of such outputs run again.
	outputReread
	outputChanges
)

// fateOf derives the fate of an output from its producer's plan. Without a successful plan, the output stays as
// deployed.
func (k *knowledge) fateOf(source resource.OutputSource) outputFate {
	producer := source.Producer()
	plan := k.plans[producer]
	if plan == nil || plan.result.Outcome != report.Planned || k.static {
		return outputStays
	}
	owner, unit := k.locate(producer)
	if owner == nil {
		return outputChanges
	}
	receipt, _ := owner.LastReceipt(unit) // the producer's own status reports an invalid one
	if receipt == nil {
		if k.findsState(producer) && !plan.mayChangeOutput(source.Name) {
			return outputReread // the first Receipt makes all readers run
		}
		return outputChanges
	}
	attempt, _ := owner.Attempt(unit)
	recorded := receipt.Result.Get("outputs")
	changes := plan.result.Changes
	planned := k.predictions[producer].result.Get("outputs")
	if recorded.Has(source.Name) { // the Receipt has the value, so it can be compared
		if changes.Any() && !document.Equal(recorded.Get(source.Name), planned.Get(source.Name)) {
			return outputChanges
		}
		return outputStays
	}
	if plan.mayChangeOutput(source.Name) {
		return outputChanges
	}
	anotherChanges := slices.ContainsFunc(changes.OutputNames, func(name string) bool { return !recorded.Has(name) })
	changedByFailedRun := attempt != nil && attempt.UnrecordedOutputs
	if anotherChanges || changedByFailedRun {
		return outputReread
	}
	return outputStays
}

// mayChangeOutput answers for an output that no Receipt records. There is only the plan's list of changed names, which may be truncated
// or inexact.
func (p *unitPlan) mayChangeOutput(name string) bool {
	changes := p.result.Changes
	listIncomplete := changes.Outputs > len(changes.OutputNames) || (p.inexact != "" && changes.Any())
	return listIncomplete || slices.Contains(changes.OutputNames, name)
}

// findsState reports whether a producer of this environment has no Receipt, and an exact plan which shows that its state exists already.
func (k *knowledge) findsState(producer string) bool {
	plan := k.plans[producer]
	if !plan.isExact() || plan.unit == nil || plan.receipt != nil || resource.IsExternal(producer) || k.approximates(producer) {
		return false
	}
	_, hasState := k.drivers[plan.unit.Kind].(driver.OutputReader)
	adopts := plan.result.Adoption != nil && !plan.result.Adoption.EmptyState
	return hasState && (adopts || !plan.result.Changes.Any())
}

// adoptedProducers returns the producers from whose states a Unit's plan reads outputs, although they have never been deployed.
func (k *knowledge) adoptedProducers(name string) (producers []string) {
	for _, use := range k.outputsRead(name, outputReread) {
		if producer := use.Output.Producer(); k.findsState(producer) {
			producers = append(producers, producer)
		}
	}
	return producers
}

// outputsRead returns the fromOutput sources of a Unit that have at least the given fate.
func (k *knowledge) outputsRead(name string, least outputFate) []resource.SecretUse {
	u := k.next.Unit(name)
	if u == nil {
		return nil
	}
	return slices.DeleteFunc(resource.OutputsRead(u.Kind, u.Spec), func(use resource.SecretUse) bool { return k.fateOf(use.Output) < least })
}

// rereadReason explains why a clean Unit will run after its producers, or returns nil.
func (k *knowledge) rereadReason(name string) reason.List {
	if uses := k.outputsRead(name, outputReread); len(uses) > 0 {
		return reason.OutputsWillChange.About(uses[0].Output.Producer())
	}
	return k.rerunReason(name)
}

// willChange reports whether the deployment of a successfully planned Unit may change something. It returns false for an
// empty and exact plan only if the Unit has a valid Receipt and its driver's plans list all changes.
func (k *knowledge) willChange(name string) bool {
	plan := k.plans[name]
	if plan == nil || plan.result.Outcome != report.Planned || plan.carried {
		return false
	}
	attempt, _ := k.next.Attempt(name) // its own status reports an invalid one
	if plan.result.Changes.Any() || plan.inexact != "" {
		return true
	}
	return plan.receipt == nil || attempt.Invalidates() || !k.drivers.Capabilities(plan.result.Kind).ProposesChanges
}

// changingOutputs returns the sources that a Unit's plan treats as unknown.
func (k *knowledge) changingOutputs(name string) (sources []resource.OutputSource) {
	for _, use := range k.outputsRead(name, outputChanges) {
		sources = append(sources, use.Output)
	}
	return sources
}

// completeSecrets adds the unknown secrets of a plan to its awaited values, and marks a successful one as approximate.
func (s *summary) completeSecrets(r *report.UnitResult) {
	f := r.Forecast
	plan := s.known.plans[r.Unit]
	uses := s.known.outputsRead(r.Unit, outputChanges)
	if len(uses) == 0 || plan == nil || plan.failsAnyway || f.Certainty == report.Deferred {
		return
	}
	var awaited []report.Awaited
	for _, use := range uses {
		awaited = append(awaited, report.Awaited{Value: use.Output.Producer() + "." + use.Output.Name, At: "/spec" + use.At,
			Cause: reason.KnownAfterApply.About(use.Output.Producer()), Unknown: plan.inexact == "" && !r.Is(report.Failed)})
	}
	f.Awaited = append(f.Awaited, awaited...)
	if r.Outcome == report.Failed {
		return
	}
	f.Certainty = report.Approximate
	r.Reason = r.Reason.And(plannedWith(awaited, plan.inexact == ""))
}
