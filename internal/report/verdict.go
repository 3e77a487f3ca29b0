package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// NoOp returns a one-line summary if no driver ran and no ref moved, such as "dev: nothing to do, 14 units clean" or "dev:
// nothing to publish; 2 units ready (a, b): run converge".
func NoOp(run Run) (string, bool) {
	moved := run.DesiredRevision != run.DesiredBefore || run.ObservedRevision != run.ObservedBefore
	didWork := moved || len(run.DriversRan) > 0 || len(Named(run, Applied, Destroyed)) > 0
	settled := run.Result == RunClean || run.Result == RunUnchanged
	if didWork || !settled || len(run.NextPromotion)+len(run.LeftOut) > 0 {
		return "", false
	}
	n := Standing(run.Units)
	var removed []string
	for _, u := range run.Units {
		if u.DeleteWith != "" {
			removed = append(removed, u.Unit)
		}
	}
	switch {
	case run.WouldPublish:
		return fmt.Sprintf("%s: dry run; %s would change", run.Environment, run.DesiredRef), true
	case n.Settled == n.All() && len(removed) > 0:
		return fmt.Sprintf("%s: nothing to deploy; %s not authored any more (%s)", run.Environment,
			wording.Count(len(removed), "unit"), wording.Some(removed, 5)), true
	case n.All() == 0:
		return run.Environment + ": nothing to do", true
	case n.Settled == n.All():
		return fmt.Sprintf("%s: nothing to do, %s clean", run.Environment, wording.Count(n.All(), "unit")), true
	}
	return fmt.Sprintf("%s: nothing to publish; %s", run.Environment, n.Left()), true
}

// Standings groups the Units that still exist after a run by their state. The lists hold their names.
type Standings struct {
	Settled       int // clean, or complete without a driver
	Ready, Waits  []string
	Invalid       []string // their evidence was changed
	Failed, Other []string // Other have an unknown state
}

// Standing groups Units by their state after the run.
func Standing(results []UnitResult) Standings {
	var n Standings
	for _, r := range results {
		switch {
		case r.Outcome == Destroyed && r.State == "": // the Unit no longer exists
		case r.Outcome == Failed:
			n.Failed = append(n.Failed, r.Unit)
		case r.Waits() || r.State == Wait: // includes a clean Unit whose new document is not yet published
			n.Waits = append(n.Waits, r.Unit)
		case r.State == Clean || r.State == Materialized:
			n.Settled++
		case r.State == Invalid:
			n.Invalid = append(n.Invalid, r.Unit)
		case r.State == Ready:
			n.Ready = append(n.Ready, r.Unit)
		default:
			n.Other = append(n.Other, r.Unit)
		}
	}
	return n
}

// All returns the number of Units.
func (n Standings) All() int {
	return n.Settled + len(n.Ready) + len(n.Waits) + len(n.Invalid) + len(n.Failed) + len(n.Other)
}

// Left describes the pending work: "2 units ready (a, b): run converge; 1 unit waits (c)".
func (n Standings) Left() string {
	var parts []string
	if len(n.Ready) > 0 {
		parts = append(parts, fmt.Sprintf("%s ready (%s): run converge", wording.Count(len(n.Ready), "unit"), wording.Some(n.Ready, 5)))
	}
	if len(n.Invalid) > 0 {
		parts = append(parts, fmt.Sprintf("%s invalid (%s): reconcile --reapply", wording.Count(len(n.Invalid), "unit"), wording.Some(n.Invalid, 5)))
	}
	if len(n.Waits) > 0 {
		verb := "wait"
		if len(n.Waits) == 1 {
			verb = "waits"
		}
		parts = append(parts, fmt.Sprintf("%s %s (%s)", wording.Count(len(n.Waits), "unit"), verb, wording.Some(n.Waits, 5)))
	}
	if n.Settled > 0 {
		parts = append(parts, fmt.Sprintf("%s clean", wording.Count(n.Settled, "unit")))
	}
	return strings.Join(parts, "; ")
}

// tallied lists the outcomes in the order in which Tally prints them, most urgent first.
var tallied = [...]Outcome{Failed, Stuck, Drifted, Destroyed, Applied, Planned, Verified, Waiting, Skipped,
	StillReady, Restamped, Unchanged}

// StillReady is shown for a ready Unit that this run did not start.
const StillReady Outcome = "ready"

// Restamped is shown for a result with [UnitResult].Restamped.
const Restamped Outcome = "re-stamped"

// Stuck is shown for a Unit that needs an operator.
const Stuck Outcome = "stuck"

// Shown returns the outcome to display. It is StillReady, Restamped or Stuck where one applies, and otherwise u.Outcome.
func (u UnitResult) Shown() Outcome {
	if u.Outcome == Unchanged && u.State == Ready {
		return StillReady
	}
	if u.Outcome == Unchanged && u.Restamped {
		return Restamped
	}
	if u.Outcome == Waiting && u.Stuck {
		return Stuck
	}
	return u.Outcome
}

// WasDeleted reports whether the run has deleted the Unit, even if it has then created it again.
func (u UnitResult) WasDeleted() bool { return u.Outcome == Destroyed || u.DeletedFirst }

// WasApplied reports whether the run has applied the Unit, even if it has failed or waited since.
func (u UnitResult) WasApplied() bool { return u.Outcome == Applied || u.Earlier != nil }

// Overtaken reports whether the Unit waits for another run, which started on it after this run's apply.
func (u UnitResult) Overtaken() bool { return u.Outcome == Waiting && u.Action == Apply }

// EarlierApply returns the result that the Unit had before it failed or waited, if the run had applied it.
func (u UnitResult) EarlierApply() (UnitResult, bool) {
	if u.Earlier == nil {
		return UnitResult{}, false
	}
	return UnitResult{Unit: u.Unit, Outcome: Applied, Action: Apply, Changes: *u.Earlier}, true
}

// Waits reports whether the Unit has waited, or needs another run although it was applied.
func (u UnitResult) Waits() bool {
	hasWorkLeft := u.State == Wait || u.State == Ready
	return u.Outcome == Waiting || (u.Outcome == Applied && hasWorkLeft)
}

// Tally counts the Units by outcome, "2 applied, 1 waiting, 14 unchanged"; "no units" when there are none.
func Tally(run Run) string {
	var parts []string
	for _, o := range tallied {
		n := 0
		for _, u := range run.Units {
			if u.Shown() == o {
				n++
			}
		}
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, o))
		}
	}
	if len(parts) == 0 {
		return "no units"
	}
	return strings.Join(parts, ", ")
}

// Named returns the names of the Units with one of the outcomes, in order. The result is never nil.
func Named(run Run, outcomes ...Outcome) []string {
	return Matching(run, func(u UnitResult) bool { return slices.Contains(outcomes, u.Outcome) })
}

// Matching returns the names of the run's Units that match, in order. The result is never nil.
func Matching(run Run, matches func(UnitResult) bool) []string {
	names := []string{}
	for _, u := range run.Units {
		if matches(u) {
			names = append(names, u.Unit)
		}
	}
	return names
}
