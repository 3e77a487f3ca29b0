package report

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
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
	removed := Matching(run, func(u UnitResult) bool { return u.DeleteWith != nil })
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
	return fmt.Sprintf("%s: nothing to publish; %s", run.Environment, n.Left(run.Environment)), true
}

// Standings groups the Units that still exist after a run by their state. The lists hold their names.
type Standings struct {
	Settled       int // clean, or complete without a driver
	Ready, Waits  []string
	Invalid       []string // their evidence was changed
	Failed, Other []string // Other have an unknown state
	Restored      bool     // a rollback has restored one of the Units
	ReadyOnHold   bool     // a manual hold covers one of the Ready Units
}

// Standing groups Units by their state after the run.
func Standing(results []UnitResult) Standings {
	var n Standings
	for _, r := range results {
		n.Restored = n.Restored || r.Restored
		switch {
		case r.Outcome == Destroyed && r.State == "": // the Unit no longer exists
		case r.Is(Failed):
			n.Failed = append(n.Failed, r.Unit)
		case r.AwaitsDeletion():
			n.Settled++
		case r.Waits() || r.State == Wait: // includes a clean Unit whose new document is not yet published
			n.Waits = append(n.Waits, r.Unit)
		case r.State == Clean || r.State == Materialized:
			n.Settled++
		case r.State == Invalid:
			n.Invalid = append(n.Invalid, r.Unit)
		case r.State == Ready:
			n.Ready = append(n.Ready, r.Unit)
			n.ReadyOnHold = n.ReadyOnHold || r.OnManualHold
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
func (n Standings) Left(environment string) string {
	var parts []string
	if len(n.Ready) > 0 {
		next := "run converge"
		switch resume := remedy.Resuming(environment); {
		case n.Restored:
			next = "the rollback is not deployed yet; run " + resume.Short()
		case n.ReadyOnHold:
			resume.Units = n.Ready
			next = "to deploy in spite of the hold, run " + resume.Short()
		}
		parts = append(parts, fmt.Sprintf("%s ready (%s): %s", wording.Count(len(n.Ready), "unit"), wording.Some(n.Ready, 5), next))
	}
	if len(n.Invalid) > 0 {
		reapply := remedy.Remedy{Operation: remedy.Reapply, Environment: environment}
		if len(n.Invalid) == 1 {
			reapply.Name = n.Invalid[0]
		}
		parts = append(parts, fmt.Sprintf("%s invalid (%s): %s", wording.Count(len(n.Invalid), "unit"), wording.Some(n.Invalid, 5), reapply.Short()))
	}
	if len(n.Waits) > 0 {
		parts = append(parts, fmt.Sprintf("%s (%s)", wording.Plural(len(n.Waits), "unit waits", "units wait"), wording.Some(n.Waits, 5)))
	}
	if n.Settled > 0 {
		parts = append(parts, fmt.Sprintf("%s clean", wording.Count(n.Settled, "unit")))
	}
	return strings.Join(parts, "; ")
}

// labels has the word by which a log counts each outcome.
//
//exhaustive:enforce
var labels = map[Outcome]string{
	Unchanged:        "unchanged",
	Restamped:        "unchanged",
	Applied:          "applied",
	PartlyApplied:    "applied",
	Planned:          "planned",
	Verified:         "verified",
	Drifted:          "drifted",
	Destroyed:        "destroyed",
	Waiting:          "waiting",
	Locked:           "waiting",
	Abandoned:        "stuck",
	Stuck:            "stuck",
	Unconfirmed:      "waiting",
	Failed:           "failed",
	Blocked:          "failed",
	Skipped:          "skipped",
	BlockedUnrelated: "skipped",
}

// stillReady is the label of a ready Unit that this run did not start.
const stillReady = "ready"

// tallied lists the labels in the order in which Tally prints them, most urgent first.
var tallied = []string{labels[Failed], labels[Stuck], labels[Drifted], labels[Destroyed], labels[Applied], labels[Planned], labels[Verified],
	labels[Waiting], labels[Skipped], stillReady, labels[Unchanged]}

// Label returns the word for the Unit's outcome.
func (u UnitResult) Label() string {
	if u.Is(Unchanged) && u.State == Ready && !u.AwaitsDeletion() {
		return stillReady
	}
	return labels[u.Outcome]
}

// Tally counts the Units by outcome, "2 applied, 1 waiting, 14 unchanged"; "no units" when there are none.
func Tally(run Run) string {
	var parts []string
	for _, label := range tallied {
		if n := len(Matching(run, func(u UnitResult) bool { return u.Label() == label })); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, label))
		}
	}
	if len(parts) == 0 {
		return "no units"
	}
	return strings.Join(parts, ", ")
}

// Named returns the names of the Units with one of the outcomes or their special cases, in order. The result is never nil.
func Named(run Run, outcomes ...Outcome) []string {
	return Matching(run, func(u UnitResult) bool { return u.Is(outcomes...) })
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

// OnlyCancelled reports whether the cancellation of the run is its only failure.
func (r Run) OnlyCancelled() bool {
	return r.Cancelled && len(Matching(r, func(u UnitResult) bool { return u.Is(Failed) && !u.Cancelled })) == 0
}
