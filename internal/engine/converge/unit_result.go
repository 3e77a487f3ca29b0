package converge

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// addWork replaces the final status of each covered Unit by its result, which includes this run's work on it.
func (res result) addWork(ctx context.Context, units []report.UnitResult) {
	l := res.ledger
	stopped := l.blockedBy(func(name string, s observed.Status) bool { return l.failed(name, s) || l.awaitsAnswer(name) })
	leased := l.blockedBy(l.locked)
	waiting := l.blockedBy(func(name string, s observed.Status) bool { return l.waitingDependency(name, s) != "" })
	removed := l.blockedBy(l.withdrawn)
	held := l.blockedBy(l.frozen)
	cycles := res.cycles(units)
	for i, final := range units {
		name := final.Unit
		r := res.ownResult(final, idleUnit{stoppedProducer: stopped[name], leasedProducer: leased[name], waitingProducer: waiting[name],
			removedProducer: removed[name], heldProducer: held[name]})
		r.Earlier.Deleted, r.Earlier.Destroyed = l.deletedFirst(name), l.destroyedResources(name)
		r = res.withPublicationError(r)
		units[i] = res.decide(res.withStartAdvice(ctx, r), cycles)
	}
}

// decide returns a Unit's result with its final outcome. If several rules apply, the first counts.
func (res result) decide(r report.UnitResult, cycles builder.UnitErrors) report.UnitResult {
	switch verdict := res.ledger.restrained[r.Unit]; {
	case verdict == startpolicy.Removed:
		return r.WithOutcome(report.Unchanged, reason.DocumentRemoved.List())
	case r.Is(report.Failed): // its own error is more useful than the causes below
		return r
	case verdict == startpolicy.Failed:
		why := reason.FailedEarlier.List()
		return r.WithOutcome(report.Failed, why).WithErrorText(why.String())
	case verdict == startpolicy.Frozen:
		return r.WithOutcome(report.Unchanged, reason.ChangeHeld.List())
	}
	if failed, inCycle := cycles.Judge(r, res.source.candidate); inCycle {
		return failed
	}
	if producer := res.rollbackBlocker(r); producer != "" {
		return r.WithErrorText(fmt.Sprintf("its rollback is not deployed, because %s has failed or is blocked; "+
			"deploy %[1]s and converge, or roll it back too", producer))
	}
	return r
}

// ownResult returns the result of a Unit's task, or the cause for which it had none. idle has the transitive producers that block it.
func (res result) ownResult(final report.UnitResult, idle idleUnit) report.UnitResult {
	_, idle.proposed = slices.BinarySearch(res.source.proposed, final.Unit)
	status, _ := res.view.State.Status(final.Unit) // states has returned any error
	if record := res.ledger.records[final.Unit]; record != nil {
		return res.taskResult(record.result, final, status, idle.proposed)
	}
	return res.idleResult(final, idle, status)
}

// taskResult returns the result of a Unit's task with the Unit's final status. proposed is set if its next document waits in a
// pull request.
func (res result) taskResult(r, final report.UnitResult, status observed.Status, proposed bool) report.UnitResult {
	r.UnitStatus = final.UnitStatus
	if proposed && !r.Is(report.Failed) {
		r.State = report.Wait
	}
	switch {
	case r.Is(report.Unconfirmed):
		r.Reason, r.Err = reason.Unconfirmed.List(), ""
	case !r.Is(report.Waiting) && res.ledger.locked(r.Unit, status):
		if r.Is(report.Applied) {
			r.Earlier.Applied = new(r.Changes)
		}
		return r.WithOutcome(report.Waiting, status.Reason)
	case r.Is(report.Applied) && r.State == report.Wait:
		r.Reason = r.Reason.And(reason.NowWaits.Introducing(final.Reason))
	}
	return r
}

// idleResult completes the facts about a Unit without a task, and returns its result.
func (res result) idleResult(final report.UnitResult, idle idleUnit, status observed.Status) report.UnitResult {
	name := final.Unit
	idle.state = final.State
	if u := res.view.State.Unit(name); marked(u) {
		blockers := slices.DeleteFunc(finalizer.Blockers(res.view.State, name), res.ledger.deletedSinceView)
		idle.deletion = finalizer.Pending(res.view.State, u, blockers)
		idle.preview = res.ledger.previews[name]
	}
	idle.lock = res.source.locked[name]
	stopped := res.ledger.records[idle.stoppedProducer]
	idle.planBlocked = stopped != nil && stopped.result.Is(report.Blocked)
	idle.planUnconfirmed = res.ledger.awaitsAnswer(idle.stoppedProducer)
	idle.waitingDependency = res.ledger.waitingDependency(name, status)
	return idle.describe(final)
}

// withPublicationError fails a Unit whose new document is blocked or cannot be built, even if its previous document was deployed.
func (res result) withPublicationError(r report.UnitResult) report.UnitResult {
	if pruning := res.source.locked[r.Unit].Pruning; pruning != nil {
		return pruning.Block(r)
	}
	switch d, _ := res.source.candidate.Decision(r.Unit); {
	case d.Err == nil:
		return r
	case r.Err != "": // an error of its driver comes first
		return r.WithErrorText(r.Err)
	default:
		return r.WithError(d.Err)
	}
}

// cycles returns the cycles that the documents form among the covered Units.
func (res result) cycles(units []report.UnitResult) builder.UnitErrors {
	if res.source.candidate == nil { // no documents were applied
		return nil
	}
	return res.source.applier.Expansion().Cycles(res.view, report.UnitNames(units))
}
