package report

import (
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A UnitResult is the result of one Unit in a run. Its parts have different sources, so an operation can combine the status that it has
// read from the branches with the result of a task.
//
// The Outcome is decided when the result is constructed, and is never assigned. A rule that judges a finished result takes it as a value
// and returns a copy, with WithOutcome, WithError or WithErrorText. internal/architecture tests that.
type UnitResult struct {
	Unit, Kind string
	Outcome    Outcome
	// Reason says why it ran, waits or failed.
	Reason reason.List
	UnitStatus
	UnitRecords
	TaskResult
	Failure
	// Forecast is set only in plans.
	Forecast *Forecast
}

// A UnitStatus describes a Unit as the branches and its document show it, whether or not a driver has run.
type UnitStatus struct {
	State State
	// Details explain a ready Unit in a status.
	Details []Note
	// Producers are the qualified names of the Units that it reads from, sorted.
	Producers []string
	// Position locates the authored Unit. SourceDir is its source path in the repository, or "".
	Position  Position
	SourceDir string
	// Document is the file of the authored Unit or of its Stack, or "". Position may be in another file, such as a template. Edited
	// reports that the planned pull request changes the line at Position.
	Document string
	Edited   bool
	// DocumentLine is the line of the Stack's name if Document is the Environment that lists it, and otherwise 0.
	DocumentLine int
	// Template names the StackTemplate and its abbreviated digest, such as "service@1f7829d19124", for a Unit of a Stack.
	Template string
	// DeleteWith deletes the Unit, if its document was removed. Otherwise it is nil.
	DeleteWith *remedy.Remedy
	// Release names the release that the Unit deploys. It is set only in the Action, and after a deployment only if the release is new.
	Release ReleaseName
	// Restored is set by a rollback for the Units that it has restored. Its hold refuses their documents.
	Restored bool
	// OnManualHold is set after a publication. The command converge then deploys the Unit only by name.
	OnManualHold bool
}

// UnitRecords describes the records of a Unit on the observed branch. The result of a task has only those that the task has written.
type UnitRecords struct {
	// Receipt is the path of the Receipt on the observed ref, and ReceiptRevision its commit. Both are "" if there is none.
	Receipt, ReceiptRevision string
	// LastSuccess is the time of the last successful driver run, if it is known.
	LastSuccess time.Time
	// LastFailure is the last driver run if it did not succeed, whether in this run or an earlier one.
	LastFailure *FailedAttempt
}

// A TaskResult describes the work of this run on a Unit. The zero value is that of a Unit that the run has not touched.
type TaskResult struct {
	Action   Action // "" when no driver ran
	Duration time.Duration
	Changes  driver.Changes
	// PlanText is the tool's plan or drift text; "" when there is none.
	PlanText string
	// Tool is the program and its version, such as "terraform 1.11.4", or "".
	Tool string
	// Warnings come from the run, the driver and its tool.
	Warnings []*Explanation
	// Adoption describes one of the Warnings of a plan, or is nil.
	Adoption *AdoptionWarning
	// CheckOutput is the output of the plan check.
	CheckOutput string
	Approval
	// Earlier is the work that the run had done on the Unit before its outcome.
	Earlier Progress
	// Delivery is set if another controller deploys the Unit.
	Delivery Delivery
}

// An Approval has the approval codes of a Unit's plan, and the losses that they cover. The zero value is that of a plan that needs none.
type Approval struct {
	// GivenApproval is the code with which an operator let the Unit run despite the review of its plan. Approver is that operator.
	GivenApproval, Approver string
	// NeededApproval is the code that would unblock the Unit, if there is one. In a plan, it is the code that the teardown, or the
	// deployment of a promotion, will need.
	NeededApproval string
	// GuardedData names the things with data that a plan may delete only with an approval.
	GuardedData []string
	// Stranded are the losses of a blocked deployment that come from a move or an import which a rollback has crossed.
	Stranded []driver.ResourceChange
}

// A Failure describes the error of a Unit, and how to continue. The zero value is that of a Unit without an error.
type Failure struct {
	// Err is the whole error text.
	Err string
	// ErrAt is the place in a document with which Err starts, or the zero value.
	ErrAt Position
	// ToolErrAt is the place in the repository that the tool's output in Err names, or the zero value.
	ToolErrAt Position
	// Remedies are the operations that resolve the failure. A page shows them as next steps.
	Remedies []remedy.Remedy
	// StateRecovery is the end of Err if the failure blocks the Unit until its state is recovered, and "" otherwise. It has the
	// instructions for a terminal.
	StateRecovery string
	// IgnoresFixes is set for a failed teardown that would not use a merged fix, because the environment has a change gate or changes only
	// by promotion.
	IgnoresFixes bool
	// UnneededApproval is set if the Unit has failed with ErrUnneededApproval. A re-run has the same code, and would fail too.
	UnneededApproval bool
	// Cancelled is set if the Unit has failed because the run was cancelled.
	Cancelled bool
	// Retry is set by a converge for a failed deployment.
	Retry Retry
}

// UnitNames returns the names of some results, in order. The result is never nil.
func UnitNames(units []UnitResult) []string {
	names := make([]string, len(units))
	for i, u := range units {
		names[i] = u.Unit
	}
	return names
}

// FailedToApply reports whether the Unit's deployment has failed. A Unit whose plan was blocked, or whose state is locked, has not
// begun one.
func (u UnitResult) FailedToApply() bool {
	return u.Outcome == Failed && u.Action == Apply && !u.HasLockedState()
}

// An AdoptionWarning says that the first plan of a Unit differs from the resources that it adopts.
type AdoptionWarning struct {
	// OnMerge replaces the Warning in a pull request whose plan reviews the differences.
	Warning, OnMerge *Explanation
	// EmptyState is set if the plan finds none of the resources.
	EmptyState bool
}

// LeftUnsavedState reports whether the Unit's failure blocks it until its state is recovered.
func (u UnitResult) LeftUnsavedState() bool { return u.StateRecovery != "" }

// HasLockedState reports whether the Unit has failed, and its state has a lock that stops every deployment and rollback.
func (u UnitResult) HasLockedState() bool { return u.offers(remedy.UnlockState) }

// KeptItsLease reports whether the lease of a Unit that LeftUnsavedState blocks it on every machine.
func (u UnitResult) KeptItsLease() bool { return u.offers(remedy.ConfirmRecovery) }

func (u UnitResult) offers(op remedy.Operation) bool {
	return slices.ContainsFunc(u.Remedies, func(r remedy.Remedy) bool { return r.Operation == op })
}

// LeftUnsavedState reports whether a Unit of the run has. Reports then advise its recovery first, and no rollback: the Unit's lease
// refuses that of its whole service.
func (r Run) LeftUnsavedState() bool {
	return slices.ContainsFunc(r.Units, UnitResult.LeftUnsavedState)
}
