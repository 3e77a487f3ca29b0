package report

import "github.com/gitopsctr/gitopsctr/internal/report/reason"

// Retry says which later runs repeat the failed deployment of a Unit.
type Retry int

// The values of Retry.
const (
	RetryUnknown   Retry = iota
	RetryRoutinely       // every push and schedule does
	RetryOnRequest       // only a run that a user starts does
	RetryInNewRun        // only a new manual run does, because a re-run keeps the job's approval codes or its deletion
)

// FailedEarlier reports whether the Unit counts as failed because the run has not repeated an earlier failure.
func (u UnitResult) FailedEarlier() bool { return u.Is(Failed) && u.Reason.Has(reason.FailedEarlier) }

// AwaitsDeletion reports whether no run deploys the Unit any more, although it may be ready or waiting, because its document was removed.
func (u UnitResult) AwaitsDeletion() bool {
	return u.Is(Unchanged) && u.Reason.Has(reason.DocumentRemoved)
}
