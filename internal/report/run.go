package report

import (
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Outcome of a Unit in a run.
type Outcome string

// The outcomes.
const (
	Unchanged Outcome = "unchanged" // clean or materialized, nothing ran
	Applied   Outcome = "applied"
	Planned   Outcome = "planned"
	Verified  Outcome = "verified"
	Drifted   Outcome = "drifted"
	Destroyed Outcome = "destroyed"
	Waiting   Outcome = "waiting"
	Failed    Outcome = "failed"
	Skipped   Outcome = "skipped" // a producer failed, or the run was cancelled before it started
)

// A UnitResult is everything that a report shows of one Unit.
type UnitResult struct {
	Unit, Kind string
	Outcome    Outcome
	State      State
	// Stuck tells of a waiting Unit that no run can go on with it before a person does something: a run that is over, or what a
	// tool left, holds it.
	Stuck bool
	// Restamped tells of an unchanged Unit that its last result was recorded for a new document which says the same.
	Restamped bool
	// Deferred reports that the driver succeeded but postponed part of its work, so the Unit stays ready.
	Deferred bool
	// Reason says why it ran, waits or failed; one line.
	Reason   string
	Action   Action // "" when no driver ran
	Duration time.Duration
	Changes  driver.Changes
	// PlanText is the tool's plan or drift text; "" when there is none.
	PlanText string
	// Tool is the program that did it, with its version, "terraform 1.11.4"; "" when nobody said.
	Tool string
	// Warnings are what the tool warned of, each with its explanation.
	Warnings []string
	// Err is the whole error text of a failed Unit.
	Err string
	// Blocked reports that a failed Unit was stopped by the review of its plan. Approval is the code that lifted such a block.
	Blocked  bool
	Approval string
	// CheckOutput is the output of the plan check.
	CheckOutput string
	// LastFailure is the last driver run if it did not succeed, whether in this run or an earlier one.
	LastFailure *Failure
	// Receipt is the path of the Receipt on the observed ref, ReceiptRevision the commit that holds it; "" without.
	Receipt, ReceiptRevision string
	// Position is where the authored Unit is, SourceDir the directory of its files, relative to the repository root; "" for none.
	Position  Position
	SourceDir string
	// Remedy is what makes a waiting Unit go on, in a status.
	Remedy Remedy
	// Producers are the qualified names of the Units that it reads from, sorted.
	Producers []string
	// Details explain a ready Unit in a status, as those of UnitState.
	Details []Note
	// DeleteWith is the command that deletes a Unit which is desired although its authors removed it; "" for every other Unit.
	DeleteWith string
	// Template is the StackTemplate that the Unit is made from and the beginning of its content's digest, "service@1f7829d19124"; ""
	// for a Unit that no Stack owns.
	Template string
	// Forecast is what a plan knows of the Unit; nil outside of plans.
	Forecast *Forecast
}

// Result of a run.
type Result string

// The results; the exit code is 0 for all but RunFailed, and for RunDrifted as the command says.
const (
	RunClean     Result = "clean"
	RunWaiting   Result = "waiting"
	RunFailed    Result = "failed"
	RunDrifted   Result = "drifted"
	RunPlanned   Result = "planned"
	RunPublished Result = "published" // apply changed the desired ref
	RunProposed  Result = "proposed"  // a candidate stands behind the change gate; the desired ref is as it was
	RunStale     Result = "stale"     // what the run was to apply is older than what is applied; nothing was changed
	RunHeld      Result = "held"      // a rollback holds what the documents would change: they were not applied
	RunUnchanged Result = "unchanged" // apply or reconcile had nothing to do
)

// A Lease tells who holds a Unit.
type Lease struct {
	Unit, UID, Token, Owner string
	// Page is that of the holder's workflow run, Since when the lease was taken; "" and the zero time when not known.
	Page  string
	Since time.Time
	// Over tells that the holder is known to be gone, Ended that its effect is known to have ended too.
	Over, Ended bool
}

// A Run is the whole outcome of one operation.
type Run struct {
	Operation, Environment string
	Result                 Result
	Duration               time.Duration
	DesiredRef             string
	DesiredBefore          string
	DesiredRevision        string
	ObservedRef            string
	ObservedBefore         string
	ObservedRevision       string
	SourceRevision         string
	Units                  []UnitResult // sorted by qualified name
	Problems               []Problem
	// Leases are the Units that somebody holds, sorted; only reports for programs look for them.
	Leases []Lease
	// Lineage tells where the desired state was promoted from; nil when it was not.
	Lineage *Lineage
	// DriversRan are the qualified names of the Units whose driver ran, in order of start.
	DriversRan []string
	// WouldPublish is set if a dry run found changes to the desired branch.
	WouldPublish bool
}

// A Remedy is what makes a waiting Unit go on.
type Remedy string

// The remedies. The zero value is a Unit that waits for what others do.
const (
	RemedyApply    Remedy = "apply"    // the desired ref does not have what the documents and the evidence make of it
	RemedyMerge    Remedy = "merge"    // the same, behind a change gate
	RemedyPromote  Remedy = "promote"  // the promotion that it reads from is not there, or does not hold any more
	RemedyConverge Remedy = "converge" // its deletion has only to be carried out
	RemedyConsumer Remedy = "consumer" // its deletion waits for Units that read from it
	RemedyRecover  Remedy = "recover"  // somebody has to say what became of it
)
