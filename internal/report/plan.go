package report

import (
	"fmt"
	"strings"
)

// Forecast is what the plan of an environment knows of one Unit before anything runs: how far its plan can be relied on,
// what it waits for, and how its desired document would change.
type Forecast struct {
	Certainty Certainty
	// Awaited are the values that the Unit waits for, when it is Deferred, or that are assumed, when it is Approximate.
	Awaited []Awaited
	// Fallbacks are the places that hold a dryFallback in this plan instead of the value that they will have.
	Fallbacks []Fallback
	// Changed tells that the desired document would change; Diff is how, "" when it stays or is not to be shown.
	Changed bool
	Diff    string
	// Teardown tells that the Unit is marked for deletion: everything that it manages will be destroyed.
	Teardown bool
	// Remade tells that a Unit of this name is among the documents, and is made anew once the marked one is gone.
	Remade bool
}

// Certainty says how a Unit's plan came about.
type Certainty string

// The certainties.
const (
	// Exact plans have inputs that are known and stay as they are.
	Exact Certainty = "exact"
	// ExactPlanned plans read outputs that the producers' own plans show as known.
	ExactPlanned Certainty = "exact with planned outputs"
	// WithFallbacks plans hold values that the author wrote for dry runs; the real ones may differ.
	WithFallbacks Certainty = "with fallback values"
	// Approximate plans hold the last values of producers in place of those that are known only after an apply.
	Approximate Certainty = "approximate"
	// Deferred Units cannot be planned before a producer has run.
	Deferred Certainty = "deferred"
	// DocumentOnly Units were compared as documents; their driver was not asked.
	DocumentOnly Certainty = "document only"
)

// An Awaited is one value that a Unit waits for.
type Awaited struct {
	// Value names it: "infrastructure.api_url".
	Value string
	// At is the place in the Unit's document that needs it, a JSON Pointer; Cause says what is missing.
	At, Cause string
}

// A Fallback is one place that holds a dryFallback: a JSON Pointer, and the reference whose value will stand there.
type Fallback struct{ At, Reference string }

// Losses counts the resources that the Unit's plan destroys or replaces.
func (u UnitResult) Losses() int { return u.Changes.Destroy + u.Changes.Replace }

// Teardown tells whether the Unit is marked for deletion by the plan.
func (u UnitResult) Teardown() bool { return u.Forecast != nil && u.Forecast.Teardown }

// Approximate tells whether the plan was made with last values in place of those that are known only after an apply.
func (u UnitResult) Approximate() bool {
	return u.Forecast != nil && u.Forecast.Certainty == Approximate
}

// Unplanned tells whether the Unit is to run, and no driver said what it would do: it may change nothing, or destroy everything.
func (u UnitResult) Unplanned() bool {
	f := u.Forecast
	if f == nil || f.Teardown {
		return false
	}
	return u.Outcome == Planned && f.Certainty == DocumentOnly || u.Outcome == Waiting && f.Certainty == Deferred
}

// Predicted says what a plan knows of the Unit's changes. What nobody could plan, or only with old values, is never "no changes".
func (u UnitResult) Predicted() string {
	switch {
	case u.Unplanned():
		return "not planned"
	case u.Approximate() && !u.Changes.Any():
		return "may change"
	}
	return u.Changes.String()
}

// Unauthored says that the Unit stays although its authors removed it, and what deletes it; "" for every other Unit.
func (u UnitResult) Unauthored() string {
	if u.DeleteWith == "" {
		return ""
	}
	return "not authored any more, stays until it is deleted: " + u.DeleteWith
}

// A PlanCount sums up the plan of an environment.
type PlanCount struct {
	Change    int // Units that a driver, or their deletion, would change something for
	Run       int // Units that would run without changing a resource
	Unplanned int // Units of which no driver said what would change
	Waiting   int // Units that would not run
	Failed    int
	Unchanged int
	Stays     int // Units that are not authored any more, and otherwise unchanged
	// May counts Units whose approximate plan shows no change: the values that were assumed are the old ones, so nobody knows.
	May int
	// ApproximateChange is how many of Change are so by an approximate plan.
	ApproximateChange    int
	Certain, Approximate Losses // what plans would destroy, by how sure they are
	Teardown             int    // Units
	Unrefreshed          int    // Units whose plan did not read the live infrastructure
}

// Losses are resources that plans destroy, replace, or leave alone without managing them any more.
type Losses struct{ Destroy, Replace, Forget int }

// CountPlan counts a plan's Units and what they lose.
func CountPlan(run Run) PlanCount {
	var c PlanCount
	for _, u := range run.Units {
		if u.Changes.Unrefreshed {
			c.Unrefreshed++
		}
		approximate := 0
		losses := &c.Certain
		if u.Approximate() {
			approximate, losses = 1, &c.Approximate
		}
		if u.Outcome == Planned && !u.Teardown() {
			losses.Destroy += u.Changes.Destroy
			losses.Replace += u.Changes.Replace
			losses.Forget += u.Changes.Forget
		}
		switch {
		case u.Outcome == Failed || u.Outcome == Skipped:
			c.Failed++
		case u.Teardown():
			c.Teardown++
			c.Change++
		case u.Unplanned():
			c.Unplanned++
		case u.Outcome == Waiting:
			c.Waiting++
		case u.Outcome == Planned && u.Changes.Any():
			c.Change++
			c.ApproximateChange += approximate
		case u.Outcome == Planned && u.Approximate():
			c.May++
		case u.Outcome == Planned:
			c.Run++
		case u.DeleteWith != "":
			c.Stays++
		default:
			c.Unchanged++
		}
	}
	return c
}

// Destroys counts the resources that are destroyed or replaced, and the Units that are deleted, by approximate plans too.
func (c PlanCount) Destroys() int {
	return c.Certain.Destroy + c.Certain.Replace + c.Approximate.Destroy + c.Approximate.Replace + c.Teardown
}

// Destructive tells whether anything is lost when the plan is carried out, as far as plans tell.
func (c PlanCount) Destructive() bool { return c.Destroys() > 0 }

// Forgets counts the resources that are no longer managed, by approximate plans too.
func (c PlanCount) Forgets() int { return c.Certain.Forget + c.Approximate.Forget }

// String returns the counts as one line: "2 to change (1 approximate), 1 not planned, 14 unchanged; 1 resource will be destroyed".
func (c PlanCount) String() string {
	var parts []string
	add := func(n int, one, many string) {
		if n == 1 {
			parts = append(parts, "1 "+one)
		} else if n > 1 {
			parts = append(parts, fmt.Sprintf("%d %s", n, many))
		}
	}
	of := func(approximate int) string {
		if approximate == 0 {
			return ""
		}
		return fmt.Sprintf(" (%d approximate)", approximate)
	}
	add(c.Failed, "failed", "failed")
	add(c.Change, "to change"+of(c.ApproximateChange), "to change"+of(c.ApproximateChange))
	add(c.May, "may change", "may change")
	add(c.Unplanned, "not planned", "not planned")
	add(c.Run, "to run without changes", "to run without changes")
	add(c.Waiting, "waits", "wait")
	add(c.Unchanged, "unchanged", "unchanged")
	add(c.Stays, "not authored any more", "not authored any more")
	if len(parts) == 0 {
		parts = []string{"no units"}
	}
	text := strings.Join(parts, ", ")
	if loss := c.loss(); loss != "" {
		text += "; " + loss
	}
	if c.Unrefreshed > 0 {
		text += fmt.Sprintf("; %d not refreshed", c.Unrefreshed)
	}
	return text
}

// loss says what is lost, "" for nothing. What approximate plans lose may be lost.
func (c PlanCount) loss() string {
	var parts []string
	add := func(n int, noun, what string) {
		if n == 1 {
			parts = append(parts, "1 "+noun+" "+what)
		} else if n > 1 {
			parts = append(parts, fmt.Sprintf("%d %ss %s", n, noun, what))
		}
	}
	for _, l := range []struct {
		Losses
		verb string
	}{{c.Certain, "will"}, {c.Approximate, "may"}} {
		add(l.Destroy, "resource", l.verb+" be destroyed")
		add(l.Replace, "resource", l.verb+" be replaced")
		if l.verb == "will" {
			add(c.Teardown, "unit", "will be deleted with all that it manages")
		}
		add(l.Forget, "resource", l.verb+" no longer be managed")
	}
	return strings.Join(parts, ", ")
}

// RefreshNote qualifies the verdict of a plan that did not read the live infrastructure.
func (u UnitResult) RefreshNote() string {
	if u.Changes.Unrefreshed {
		return ", not refreshed"
	}
	return ""
}
