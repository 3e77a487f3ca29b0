package converge

import (
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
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
	// leasedProducer and waitingProducer are transitive producers too. waitingDependency is a direct dependency in its template.
	leasedProducer, waitingProducer, waitingDependency string
}

// cause returns the reason why the Unit did not run.
func (u idleUnit) cause() cause {
	switch {
	case u.state == report.Invalid:
		return noCause
	case u.proposed:
		return inReview
	case u.lock.Reason != "":
		return changeLocked
	case u.marked:
		return markedForDeletion
	case u.planBlocked:
		return producerBlocked
	case u.planUnconfirmed:
		return producerUnconfirmed
	case u.stoppedProducer != "":
		return producerFailed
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

// describe words a cause as the outcome and the reason of the Unit's result.
func (u idleUnit) describe(c cause, r *report.UnitResult) {
	switch c {
	case noCause, markedForDeletion: // see result.explainDeletion
	case inReview:
		r.Outcome = report.Waiting // MarkProposed has set the reason
	case changeLocked:
		r.Outcome, r.Reason = report.Waiting, "its change waits for a lock: "+u.lock.Reason
		r.Locked = true
		r.Stuck = u.lock.Stuck
	case producerBlocked:
		r.Outcome, r.Reason = report.Waiting, "the plan of its producer "+u.stoppedProducer+" is blocked"
	case producerUnconfirmed:
		r.Outcome, r.Reason = report.Waiting, "the plan of its producer "+u.stoppedProducer+" is not confirmed"
	case producerFailed:
		r.Outcome, r.Reason = report.Skipped, "its producer "+u.stoppedProducer+" failed"
	case producerLeased:
		r.Outcome, r.Reason = report.Waiting, "its producer "+u.leasedProducer+" is leased by another run"
	case dependencyWaits:
		r.Outcome, r.Reason = report.Waiting, "its dependency "+u.waitingDependency+" waits for its new document"
	case producerWaits:
		r.Outcome, r.Reason = report.Waiting, "its producer "+u.waitingProducer+" waits for a dependency"
	case runEnded:
		r.Outcome, r.Reason = report.Skipped, "the run ended before it started"
	}
}
