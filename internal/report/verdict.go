package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// NoOp returns the one sentence that a run deserves that had nothing to do, and false for every other run: no driver ran and
// no ref moved. It says what the state is, "dev: nothing to do, 14 units clean" only when they are, and else what is left:
// "dev: nothing to publish; 2 units ready (a, b): run converge".
func NoOp(run Run) (string, bool) {
	moved := run.DesiredRevision != run.DesiredBefore || run.ObservedRevision != run.ObservedBefore
	if moved || len(run.DriversRan) > 0 || len(Named(run, Applied, Destroyed)) > 0 ||
		(run.Result != RunClean && run.Result != RunUnchanged) {
		return "", false
	}
	n := Standing(run.Units)
	switch {
	case run.WouldPublish:
		return fmt.Sprintf("%s: dry run; %s would change", run.Environment, run.DesiredRef), true
	case n.All() == 0:
		return run.Environment + ": nothing to do", true
	case n.Settled == n.All():
		return fmt.Sprintf("%s: nothing to do, %s clean", run.Environment, wording.Count(n.All(), "unit")), true
	}
	return fmt.Sprintf("%s: nothing to publish; %s", run.Environment, n.Left()), true
}

// A Standings is how the Units of an environment stand after a run. Units that are gone are in none of it.
type Standings struct {
	Settled       int // clean, or complete without a driver
	Ready, Waits  []string
	Invalid       []string // their evidence was changed
	Failed, Other []string // Other are those of which the state is not known
}

// Standing counts Units by their state after the run.
func Standing(results []UnitResult) Standings {
	var n Standings
	for _, r := range results {
		switch {
		case r.Outcome == Destroyed && r.State == "":
		case r.Outcome == Failed:
			n.Failed = append(n.Failed, r.Unit)
		case r.Outcome == Waiting || r.State == Wait: // also a clean one whose new document is held back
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

// All is how many Units there are.
func (n Standings) All() int {
	return n.Settled + len(n.Ready) + len(n.Waits) + len(n.Invalid) + len(n.Failed) + len(n.Other)
}

// Left says what is not settled and what to do about it: "2 units ready (a, b): run converge; 1 unit waits (c)".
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

// tallied is the order in which outcomes are counted: what needs attention first.
var tallied = [...]Outcome{Failed, Stuck, Drifted, Destroyed, Applied, Planned, Verified, Waiting, Skipped,
	StillReady, Restamped, Unchanged}

// StillReady is how a Unit is shown that this run left alone although it is to run: "unchanged" would pass for done.
const StillReady Outcome = "ready"

// Restamped is how a Unit is shown whose last result was recorded for a new document that says the same.
const Restamped Outcome = "re-stamped"

// Stuck is how a Unit is shown that waits until a person does something.
const Stuck Outcome = "stuck"

// Shown is the outcome as people read it.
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
	names := []string{}
	for _, u := range run.Units {
		if slices.Contains(outcomes, u.Outcome) {
			names = append(names, u.Unit)
		}
	}
	return names
}
