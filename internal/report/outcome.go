package report

import (
	"cmp"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// An Outcome says how a run ended for one Unit. Some outcomes are special cases of a general one, as Blocked is of Failed. Test for a
// general outcome and all its cases with UnitResult.Is; == excludes the special cases.
//
// An output with words of its own for the outcomes has one table of them all, which the linter keeps complete. Other outputs ask Is,
// and their tests have such a table.
type Outcome string

// The general outcomes, with their values in JSON.
const (
	Unchanged Outcome = "unchanged" // nothing ran
	Applied   Outcome = "applied"
	Planned   Outcome = "planned"
	Verified  Outcome = "verified"
	Drifted   Outcome = "drifted"
	Destroyed Outcome = "destroyed"
	Waiting   Outcome = "waiting"
	Failed    Outcome = "failed"
	Skipped   Outcome = "skipped" // a producer failed, or the run was cancelled before it started
)

// The special cases.
const (
	// Restamped is a Unit that did not run because its new desired document is equivalent to the deployed one. Its last result was
	// recorded again for the new document.
	Restamped Outcome = "same values"
	// PartlyApplied is a Unit whose driver succeeded but deferred part of its work, so that it stays ready.
	PartlyApplied Outcome = "partly applied"
	// Locked is a Unit that a deployment left waiting because of the lease of another run.
	Locked Outcome = "locked"
	// Abandoned is like Locked, for a lease that only an operator can release.
	Abandoned Outcome = "abandoned"
	// Stuck is any other Unit that waits for an operator: it has unsaved state, or a recovery could not release its lease.
	Stuck Outcome = "stuck"
	// Unconfirmed is a Unit that was stopped before its first change, because the user has not seen its plan. Changes and PlanText
	// describe that plan, and Err is set if it has failed.
	Unconfirmed Outcome = "unconfirmed"
	// Blocked is a Unit that was stopped by the review of its plan.
	Blocked Outcome = "blocked"
	// BlockedUnrelated is a Blocked plan of a service that the planned pull request does not reach.
	BlockedUnrelated Outcome = "blocked, unrelated"
)

//exhaustive:enforce
var generalOutcomes = map[Outcome]Outcome{
	Unchanged:        Unchanged,
	Restamped:        Unchanged,
	Applied:          Applied,
	PartlyApplied:    Applied,
	Planned:          Planned,
	Verified:         Verified,
	Drifted:          Drifted,
	Destroyed:        Destroyed,
	Waiting:          Waiting,
	Locked:           Waiting,
	Abandoned:        Waiting,
	Stuck:            Waiting,
	Unconfirmed:      Waiting,
	Failed:           Failed,
	Blocked:          Failed,
	Skipped:          Skipped,
	BlockedUnrelated: Skipped,
}

// General returns the general outcome, which JSON shows.
func (o Outcome) General() Outcome { return cmp.Or(generalOutcomes[o], o) }

// Is reports whether the Unit has one of the outcomes, or a special case of one.
func (u UnitResult) Is(outcomes ...Outcome) bool {
	return slices.Contains(outcomes, u.Outcome) || slices.Contains(outcomes, u.Outcome.General())
}

// NeedsRecovery reports whether the Unit waits for an operator.
func (u UnitResult) NeedsRecovery() bool { return u.Is(Abandoned, Stuck) }

// NeedsRepair reports whether the Unit has drifted, and is not about to be deleted.
func (u UnitResult) NeedsRepair() bool { return u.Is(Drifted) && u.DeleteWith == nil }

// Rejected reports whether the review has stopped the Unit's plan, even if that does not fail the run.
func (u UnitResult) Rejected() bool { return u.Is(Blocked, BlockedUnrelated) }

// Overtaken reports whether the Unit waits for another run, which started on it after this run's apply.
func (u UnitResult) Overtaken() bool { return u.Is(Waiting) && u.Action == Apply }

// Waits reports whether the Unit has waited, or needs another run although it was applied.
func (u UnitResult) Waits() bool {
	hasWorkLeft := u.State == Wait || u.State == Ready
	return u.Is(Waiting) || (u.Is(Applied) && hasWorkLeft)
}

// WithOutcome returns a copy with another outcome and its reason. It is for a rule that judges a finished result, as the check of a pull
// request judges a failed plan.
func (u UnitResult) WithOutcome(outcome Outcome, why reason.List) UnitResult {
	u.Outcome, u.Reason = outcome, why
	return u
}

// WithErrorText returns a copy that has failed with a message. A Blocked Unit stays Blocked.
func (u UnitResult) WithErrorText(message string) UnitResult {
	u.Err = message
	if u.Is(Failed) {
		return u
	}
	return u.WithOutcome(Failed, u.Reason)
}

// ErrUnneededApproval stops a Unit that has an approval code, although nothing blocks its plan.
var ErrUnneededApproval = errors.New("this run would apply unapproved changes too, because nothing checks the Unit's approval code; " +
	"if the plan needs no approval any more, omit the code, and otherwise keep the option that blocked the Unit")

// WithError is WithErrorText for an error, whose place in a document or another file it keeps.
func (u UnitResult) WithError(err error) UnitResult {
	u.UnneededApproval = errors.Is(err, ErrUnneededApproval)
	u.ErrAt = Problems(err)[0].Position
	if located, ok := errors.AsType[*ToolError](err); ok {
		u.ToolErrAt = located.At
	}
	return u.WithErrorText(err.Error())
}

// A ToolError is the error of a tool, with the place in the repository that its text names. At is the zero value if it names none.
type ToolError struct {
	Err error
	At  Position
}

func (e *ToolError) Error() string { return e.Err.Error() }
func (e *ToolError) Unwrap() error { return e.Err }

// Progress is the work that a run had done on a Unit before its final outcome.
type Progress struct {
	// Applied has the changes of the applies that succeeded, if the Unit has failed or waited since. Otherwise it is nil.
	Applied *driver.Changes
	// TornDown reports that a teardown has succeeded. The Unit can still fail, if its deletion cannot be recorded.
	TornDown bool
	// Deleted reports that the run has torn down a Unit that is desired again. The rest of the result describes its successor.
	Deleted bool
	// Destroyed has the changes of a teardown that succeeded, unless the outcome is Destroyed.
	Destroyed driver.Changes
}

// WasDeleted reports whether the run has deleted the Unit, even if it has then created it again.
func (u UnitResult) WasDeleted() bool { return u.Is(Destroyed) || u.Earlier.Deleted }

// WasApplied reports whether the run has applied the Unit, even if it has failed or waited since.
func (u UnitResult) WasApplied() bool { return u.Is(Applied) || u.Earlier.Applied != nil }

// EarlierApply returns the result that the Unit had before it failed or waited, if the run had applied it.
func (u UnitResult) EarlierApply() (UnitResult, bool) {
	if u.Earlier.Applied == nil {
		return UnitResult{}, false
	}
	return UnitResult{Unit: u.Unit, Outcome: Applied, Action: Apply, Changes: *u.Earlier.Applied}, true
}
