package history

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Failed reports whether the last run of a desired document failed or timed out. The Unit may have another document by now. A run that was
// blocked before it changed anything does not count.
func (h *History) Failed(ctx context.Context, u *observed.Unit) (bool, error) {
	if now := h.state.Unit(u.Name); now != nil && now.Blob == u.Blob {
		return RunFailureOf(h.state, u.Name) == Failed, nil
	}
	commits, err := h.changing(ctx, h.state.Observed, u.Name)
	if err != nil {
		return false, err
	}
	for _, at := range commits {
		if runFailureIn(at, u) == Failed {
			return true, nil
		}
		if receipt, _ := environment.ReceiptIn(at, u.Name); receipt != nil && receipt.UnitBlob == u.Blob { // an invalid one proves nothing
			return false, nil
		}
	}
	return false, nil
}

// A RunFailure says how the last run of a desired document has ended, if it has not deployed the document.
type RunFailure int

// The values of RunFailure.
const (
	NoRunFailure RunFailure = iota // no run has ended without success, or its record is invalid
	Interrupted                    // it was cancelled, skipped part of the Unit or overlapped with another run
	Blocked                        // its plan waits for an approval, and no run has changed anything
	Failed                         // it has failed or timed out
)

// RunFailureOf returns the RunFailure of the document that a Unit has in a state.
func RunFailureOf(state *observed.State, unit string) RunFailure {
	u := state.Unit(unit)
	if u == nil {
		return NoRunFailure
	}
	return runFailureIn(state.Observed.Tree, u)
}

// runFailureIn returns the RunFailure that a tree of the observed branch records for a desired document.
func runFailureIn(tree observed.Tree, u *observed.Unit) RunFailure {
	attempt, _ := observed.ReadAttempt(tree, u.Name) // the Unit's status reports an invalid record
	switch {
	case attempt == nil, attempt.UnitBlob != u.Blob, attempt.Outcome == records.AttemptStarted:
		return NoRunFailure
	case !attempt.Outcome.IsFailure():
		return Interrupted
	case attempt.Step == report.ReviewStep && attempt.Blocked != nil && !attempt.Dirty:
		return Blocked
	}
	return Failed
}
