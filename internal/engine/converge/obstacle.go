package converge

import (
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// An idleUnit has the facts about a Unit for which the run has started no task.
type idleUnit struct {
	state report.State
	// proposed is set if its new document waits in a pull request.
	proposed bool
	// deletion is nil unless it is marked for deletion, and then says what its teardown waits for. preview is the plan of that teardown, if any.
	deletion reason.List
	preview  report.UnitResult
	// lock is the reason why its change was not published, if any.
	lock apply.Lock
	// stoppedProducer is a transitive producer that has not succeeded, or "". It has failed, unless its plan is blocked or unconfirmed.
	stoppedProducer              string
	planBlocked, planUnconfirmed bool
	// removedProducer, heldProducer, leasedProducer and waitingProducer are transitive producers too. waitingDependency is a direct
	// dependency in its template.
	removedProducer, heldProducer, leasedProducer, waitingProducer, waitingDependency string
}

// describe returns the result of the Unit's status with the cause for which it did not run. If several causes apply, the first counts.
// Without one, the Unit had nothing to do, or its status explains it.
func (u idleUnit) describe(r report.UnitResult) report.UnitResult {
	switch {
	case u.state == report.Invalid:
	case u.proposed:
		return r.WithOutcome(report.Waiting, r.Reason) // MarkProposed has set the reason
	case u.lock.Outcome == report.Waiting:
		return r.WithOutcome(report.Waiting, u.lock.Reason)
	case u.lock.Reason != nil:
		return r.WithOutcome(u.lock.Outcome, reason.ChangeLocked.Introducing(u.lock.Reason))
	case u.deletion != nil:
		return u.describeDeletion(r)
	case u.planBlocked:
		return r.WithOutcome(report.Waiting, reason.ProducerBlocked.About(u.stoppedProducer))
	case u.planUnconfirmed:
		return r.WithOutcome(report.Waiting, reason.ProducerUnconfirmed.About(u.stoppedProducer))
	case u.stoppedProducer != "":
		return r.WithOutcome(report.Skipped, reason.ProducerFailed.About(u.stoppedProducer))
	case u.removedProducer != "":
		return r.WithOutcome(report.Waiting, reason.ProducerRemoved.About(u.removedProducer))
	case u.heldProducer != "":
		return r.WithOutcome(report.Waiting, reason.ProducerHeld.About(u.heldProducer))
	case u.leasedProducer != "":
		return r.WithOutcome(report.Waiting, reason.ProducerLeased.About(u.leasedProducer))
	case u.waitingDependency != "":
		return r.WithOutcome(report.Waiting, reason.DependencyWaits.About(u.waitingDependency))
	case u.waitingProducer != "":
		return r.WithOutcome(report.Waiting, reason.ProducerWaits.About(u.waitingProducer))
	case u.state == report.Ready:
		return r.WithOutcome(report.Skipped, reason.RunEnded.List())
	}
	return r
}

// describeDeletion adds what the teardown of a marked Unit waits for, and its plan if that needs an approval.
func (u idleUnit) describeDeletion(r report.UnitResult) report.UnitResult {
	r.Reason = u.deletion
	if u.preview.NeededApproval != "" {
		r.NeededApproval = u.preview.NeededApproval
		r.Changes = u.preview.Changes
		r.PlanText = u.preview.PlanText
	}
	return r
}
