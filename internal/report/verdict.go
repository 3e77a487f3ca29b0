package report

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// NoOp returns the one sentence that a run deserves that had nothing to do, and false for every other run: no driver ran and
// no ref moved. It says what the state is, "dev: nothing to do, 14 units clean" only when they are, and else what is left:
// "dev: nothing to publish; 2 units ready (a, b): run converge".
func NoOp(run Run) (string, bool) {
	moved := run.DesiredRevision != run.DesiredBefore || run.ObservedRevision != run.ObservedBefore
	if moved || len(run.DriversRan) > 0 || len(named(run.Units, Applied, Destroyed)) > 0 ||
		(run.Result != RunClean && run.Result != RunUnchanged) {
		return "", false
	}
	n := Standing(run.Units)
	switch {
	case n.All() == 0:
		return run.Environment + ": nothing to do", true
	case n.Settled == n.All():
		return fmt.Sprintf("%s: nothing to do, %s clean", run.Environment, units(n.All())), true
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
		parts = append(parts, fmt.Sprintf("%s ready (%s): run converge", units(len(n.Ready)), few(n.Ready)))
	}
	if len(n.Invalid) > 0 {
		parts = append(parts, fmt.Sprintf("%s invalid (%s): reconcile --reapply", units(len(n.Invalid)), few(n.Invalid)))
	}
	if len(n.Waits) > 0 {
		verb := "wait"
		if len(n.Waits) == 1 {
			verb = "waits"
		}
		parts = append(parts, fmt.Sprintf("%s %s (%s)", units(len(n.Waits)), verb, few(n.Waits)))
	}
	if n.Settled > 0 {
		parts = append(parts, fmt.Sprintf("%s clean", units(n.Settled)))
	}
	return strings.Join(parts, "; ")
}

// few names the first few.
func few(names []string) string { return wording.Some(names, 5) }

// many names those that a line has room for.
func many(names []string) string { return wording.Some(names, 30) }

// runFinished words the end of a run (D 8.3, H 6 and 8).
func (t *Transcript) runFinished(run Run) []Line {
	if run.Operation == "status" {
		if run.Result == RunFailed {
			return nil
		}
		return append(t.list(), Line{Word: "NEXT", spans: []span{{text, next(run)}}})
	}
	name := map[string]string{"converge": "Convergence", "verify": "Verification"}[run.Operation]
	if name == "" {
		name = title(run.Operation)
	}
	lines := []Line{
		headline(name+" result for ", run.Environment),
		{Word: "RESULT", spans: []span{{text, verdict(run)}}},
	}
	if sentence, ok := NoOp(run); ok {
		lines = append(lines, Line{Word: "DONE", spans: []span{{text, sentence}}})
	}
	return lines
}

// verdict is the text of the RESULT line.
func verdict(run Run) string {
	n := Standing(run.Units)
	settled := n.Settled
	if run.Operation == "verify" { // it looks at the world, not at Receipts
		settled = len(named(run.Units, Verified))
	}
	tally := fmt.Sprintf("%d/%d units", settled, n.All())
	gone := ""
	if n := len(named(run.Units, Destroyed)); n > 0 {
		gone = fmt.Sprintf(", %d deleted", n)
	}
	drivers := "no drivers ran"
	if len(run.DriversRan) > 0 {
		drivers = "drivers ran for " + many(run.DriversRan)
	}
	if run.Operation == "lift-hold" && run.Result != RunFailed {
		return map[Result]string{RunPublished: "LIFTED: documents may change " + run.Environment + " again",
			RunUnchanged: "UNCHANGED: nothing was held"}[run.Result]
	}
	switch run.Result {
	case RunClean:
		return "CLEAN: " + tally + gone + "; " + drivers
	case RunWaiting:
		return "WAIT: " + tally + " clean" + gone + "; waiting: " + many(n.Waits) + "; " + drivers
	case RunFailed:
		if failed := named(run.Units, Failed); len(failed) > 0 {
			return "FAILED: " + many(failed) + "; " + tally + " clean" + gone + "; " + drivers
		}
		return "FAILED: " + drivers
	case RunDrifted:
		return "DRIFT: " + many(named(run.Units, Drifted))
	case RunPlanned:
		if run.Operation == "plan" {
			return "PLANNED: " + CountPlan(run).String()
		}
		return "PLANNED: " + Tally(run)
	case RunPublished:
		text := "PUBLISHED: " + run.DesiredRef + " advanced to " + Abbreviate(run.DesiredRevision)
		if left := n.Left(); left != "" && len(n.Ready)+len(n.Waits) > 0 {
			text += "; " + left
		}
		return text
	case RunProposed:
		return "PROPOSED: " + run.DesiredRef + " stays as it is until the candidate is merged"
	case RunStale:
		return "STALE: " + run.DesiredRef + " stays as it is; " + drivers
	case RunHeld:
		if n.All() == 0 {
			return "HELD: no documents were applied"
		}
		return "HELD: no documents were applied; " + tally + gone + " clean; " + drivers
	case RunUnchanged:
		if left := n.Left(); left != "" && run.Operation != "reconcile" {
			return "UNCHANGED: " + drivers + "; " + left
		}
		return "UNCHANGED: " + drivers
	}
	return strings.ToUpper(string(run.Result))
}

// tallied is the order in which outcomes are counted: what needs attention first.
var tallied = [...]Outcome{Failed, needsPerson, Drifted, Destroyed, Applied, Planned, Verified, Waiting, Skipped,
	readyStill, sameAgain, Unchanged}

// readyStill is how a Unit is shown that this run left alone although it is to run: "unchanged" would pass for done.
const readyStill Outcome = "ready"

// sameAgain is how a Unit is shown whose last result was recorded for a new document that says the same.
const sameAgain Outcome = "re-stamped"

// needsPerson is how a Unit is shown that waits until a person does something.
const needsPerson Outcome = "stuck"

// shown is the outcome as people read it.
func (u UnitResult) shown() Outcome {
	if u.Outcome == Unchanged && u.State == Ready {
		return readyStill
	}
	if u.Outcome == Unchanged && u.Restamped {
		return sameAgain
	}
	if u.Outcome == Waiting && u.Stuck {
		return needsPerson
	}
	return u.Outcome
}

// Tally counts the Units by outcome, "2 applied, 1 waiting, 14 unchanged"; "no units" when there are none.
func Tally(run Run) string {
	var parts []string
	for _, o := range tallied {
		n := 0
		for _, u := range run.Units {
			if u.shown() == o {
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

// Named returns the names of the Units with this outcome, in order; never nil.
func Named(run Run, outcome Outcome) []string { return named(run.Units, outcome) }

func named(results []UnitResult, outcomes ...Outcome) []string {
	names := []string{}
	for _, r := range results {
		for _, o := range outcomes {
			if r.Outcome == o {
				names = append(names, r.Unit)
			}
		}
	}
	return names
}

func units(n int) string {
	if n == 1 {
		return "1 unit"
	}
	return fmt.Sprintf("%d units", n)
}
