package report

import (
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A UnitResult is the result of one Unit in a run.
type UnitResult struct {
	Unit, Kind string
	Outcome    Outcome
	State      State
	// Earlier is the work that the run had done on the Unit before that outcome.
	Earlier Progress
	// Reason says why it ran, waits or failed.
	Reason   reason.List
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
	// Err is the whole error text of a failed Unit.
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
	// GivenApproval is the code with which an operator let the Unit run despite the review of its plan.
	GivenApproval string
	// Approver is the user who gave the Approval. NeededApproval is the code that would unblock the Unit, if there is one.
	// In a plan, it is the code that the teardown, or the deployment of a promotion, will need.
	Approver, NeededApproval string
	// UnneededApproval is set if the Unit has failed with ErrUnneededApproval. A re-run has the same code, and would fail too.
	UnneededApproval bool
	// GuardedData names the things with data that a plan may delete only with an approval.
	GuardedData []string
	// Stranded are the losses of a blocked deployment that come from a move or an import which a rollback has crossed.
	Stranded []driver.ResourceChange
	// CheckOutput is the output of the plan check.
	CheckOutput string
	// LastFailure is the last driver run if it did not succeed, whether in this run or an earlier one.
	LastFailure *FailedAttempt
	// Cancelled is set if the Unit has failed because the run was cancelled.
	Cancelled bool
	// Retry is set by a converge for a failed deployment.
	Retry Retry
	// LastSuccess is the time of the last successful driver run, if it is known.
	LastSuccess time.Time
	// Receipt is the path of the Receipt on the observed ref, and ReceiptRevision its commit. Both are "" if there is none.
	Receipt, ReceiptRevision string
	// Position locates the authored Unit. SourceDir is its source path in the repository, or "".
	Position  Position
	SourceDir string
	// Document is the file of the authored Unit or of its Stack, or "". Position may be in another file, such as a template. Edited
	// reports that the planned pull request changes the line at Position.
	Document string
	Edited   bool
	// Producers are the qualified names of the Units that it reads from, sorted.
	Producers []string
	// Details explain a ready Unit in a status.
	Details []Note
	// DeleteWith deletes the Unit, if its document was removed. Otherwise it is nil.
	DeleteWith *remedy.Remedy
	// Template names the StackTemplate and its abbreviated digest, such as "service@1f7829d19124", for a Unit of a Stack.
	Template string
	// Release names the release that the Unit deploys. It is set only in the Action, and after a deployment only if the release is new.
	Release ReleaseName
	// Delivery is set if another controller deploys the Unit.
	Delivery Delivery
	// Restored is set by a rollback for the Units that it has restored. Its hold refuses their documents.
	Restored bool
	// Forecast is set only in plans.
	Forecast *Forecast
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

// A Lease describes the effect lease of a Unit.
type Lease struct {
	Unit, UID, Token, Owner string
	// Page is the URL of the holder's workflow run, and Since the time of acquisition. Both are zero if unknown.
	Page  string
	Since time.Time
	// Over reports that the holder's run has finished. Ended reports that the holder's driver has also finished.
	Over, Ended bool
}

// A Run is the whole outcome of one operation.
type Run struct {
	Operation        Operation
	Environment      string
	Result           Result
	Duration         time.Duration
	DesiredRef       string
	DesiredBefore    string
	DesiredRevision  string
	ObservedRef      string
	ObservedBefore   string
	ObservedRevision string
	SourceRevision   string
	Units            []UnitResult // sorted by qualified name
	Problems         []Problem
	// Focus are the Units or Stacks of the services that the page of the run is about, such as those of a pull request, or nil.
	Focus []string
	// Services shorten the selections in advice. Only a converge sets them.
	Services Services
	// NextPromotion are the planned changes that wait for a promotion. They are no part of the Result.
	NextPromotion []UnitResult
	// LeftOut are the services whose documents the run did not apply. In a plan, the deployment will leave them out.
	LeftOut []LeftOut
	// AfterLift are the planned changes that wait until those services are released. They are no part of the Result.
	AfterLift []UnitResult
	// LeavesWork is set by the Action if a reapply has left the work of other Units undeployed. A warning names them.
	LeavesWork bool
	// Cancelled is set by the Action if the run has failed because its job was cancelled.
	Cancelled bool
	// Stopped is set if a hold refuses all documents of the run.
	Stopped bool
	// Emptied is set if the run is an EmptiedPromotion, or the plan of one.
	Emptied *EmptiedPromotion
	// Proposed is set if a run with documents has pushed a candidate for a change gate. The result RunHeld does not show that.
	Proposed bool
	// Gated is set for a plan of documents whose deployment needs a second review.
	Gated bool
	// Trial is set for the plan of an environment that gitopsctr has never deployed, if no known job will deploy it.
	Trial bool
	// Next is the operation that should follow the run, as its own preview has found, or nil.
	Next *remedy.Remedy
	// Fix is set if the run could not deploy a rollback, and a retry may not help.
	Fix *Fix
	// Approvals are the codes that the deployment of a planned promotion needs. If it lacks one, Next is the promotion with all of them.
	Approvals []ApprovalCode
	// Promotion brings merged changes to the environment. It is nil unless only promotions change the environment.
	Promotion *remedy.Remedy
	// Status is set by status.
	Status *EnvironmentStatus
	// Leases are sorted by Unit, and read only for machine-readable reports.
	Leases []Lease
	// Lineage is set for a promoted environment.
	Lineage *Lineage
	// DriversRan are the qualified names of the Units whose driver ran, in order of start.
	DriversRan []string
	// NextDestroys are the Units of a deletion whose resources the next converge destroys.
	NextDestroys []string
	// WouldPublish is set if a dry run found changes to the desired branch.
	WouldPublish bool
	// AwaitsPromotion is set if a predicted converge, a status or the plan of a worktree has found edits that wait for a promotion.
	AwaitsPromotion bool
}
