package converge

import (
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A cause is the reason why a run has not started the driver of a Unit.
type cause int

// The causes. If several apply, the first counts.
const (
	noCause cause = iota // the Unit had nothing to do, or its status explains it
	inReview
	changeLocked
	markedForDeletion
	producerBlocked
	producerUnconfirmed
	producerFailed
	producerRemoved
	producerLeased
	dependencyWaits
	producerWaits
	runEnded
)

// An idleUnit has the facts about a Unit for which the run has started no task.
type idleUnit struct {
	state report.State
	// proposed is set if its new document waits in a pull request, and marked if it is to be deleted.
	proposed, marked bool
	// lock is the reason why its change was not published, if any.
	lock apply.Lock
	// stoppedProducer is a transitive producer that has not succeeded, or "". It has failed, unless its plan is blocked or unconfirmed.
	stoppedProducer              string
	planBlocked, planUnconfirmed bool
	// removedProducer, leasedProducer and waitingProducer are transitive producers too. waitingDependency is a direct dependency in its
	// template.
	removedProducer, leasedProducer, waitingProducer, waitingDependency string
}

// cause returns the reason why the Unit did not run.
func (u idleUnit) cause() cause {
	switch {
	case u.state == report.Invalid:
		return noCause
	case u.proposed:
		return inReview
	case u.lock.Reason != nil:
		return changeLocked
	case u.marked:
		return markedForDeletion
	case u.planBlocked:
		return producerBlocked
	case u.planUnconfirmed:
		return producerUnconfirmed
	case u.stoppedProducer != "":
		return producerFailed
	case u.removedProducer != "":
		return producerRemoved
	case u.leasedProducer != "":
		return producerLeased
	case u.waitingDependency != "":
		return dependencyWaits
	case u.waitingProducer != "":
		return producerWaits
	case u.state == report.Ready:
		return runEnded
	}
	return noCause
}

// describe sets the outcome and the reason of the Unit's result for a cause.
func (u idleUnit) describe(c cause, r *report.UnitResult) {
	//exhaustive:enforce
	switch c {
	case noCause, markedForDeletion: // see result.explainDeletion
	case inReview:
		r.Outcome = report.Waiting // MarkProposed has set the reason
	case changeLocked:
		r.Outcome, r.Reason = u.lock.Outcome, reason.ChangeLocked.Introducing(u.lock.Reason)
	case producerBlocked:
		r.Outcome, r.Reason = report.Waiting, reason.ProducerBlocked.About(u.stoppedProducer)
	case producerUnconfirmed:
		r.Outcome, r.Reason = report.Waiting, reason.ProducerUnconfirmed.About(u.stoppedProducer)
	case producerFailed:
		r.Outcome, r.Reason = report.Skipped, reason.ProducerFailed.About(u.stoppedProducer)
	case producerRemoved:
		r.Outcome, r.Reason = report.Waiting, reason.ProducerRemoved.About(u.removedProducer)
	case producerLeased:
		r.Outcome, r.Reason = report.Waiting, reason.ProducerLeased.About(u.leasedProducer)
	case dependencyWaits:
		r.Outcome, r.Reason = report.Waiting, reason.DependencyWaits.About(u.waitingDependency)
	case producerWaits:
		r.Outcome, r.Reason = report.Waiting, reason.ProducerWaits.About(u.waitingProducer)
	case runEnded:
		r.Outcome, r.Reason = report.Skipped, reason.RunEnded.List()
	}
}
