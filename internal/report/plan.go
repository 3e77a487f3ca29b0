package report

import (
	"fmt"
	"strings"
)

// Forecast describes a Unit's plan: its certainty, its unknown values and the change to its desired document.
type Forecast struct {
	Certainty Certainty `json:"certainty"`
	// Awaited are the unresolved values. A Deferred Unit waits for them, and an Approximate plan assumes them.
	Awaited []Awaited `json:"awaited"`
	// Fallbacks are the fields that were planned with a dryFallback.
	Fallbacks []Fallback `json:"fallbacks"`
	// Changed reports that the desired document would change. Diff may be empty even then.
	Changed bool   `json:"changed"`
	Diff    string `json:"diff"`
	// Teardown reports that the Unit is marked for deletion: everything that it manages will be destroyed.
	Teardown bool `json:"teardown"`
	// Remade reports that the Unit is created again after its teardown.
	Remade bool `json:"remade,omitempty"`
}

// Certainty classifies how reliable a plan is.
type Certainty string

// The certainties.
const (
	// Exact plans have known, final inputs.
	Exact Certainty = "exact"
	// ExactPlanned plans read outputs that the producers' own plans show as known.
	ExactPlanned Certainty = "exact with planned outputs"
	// WithFallbacks plans use dryFallback values. The real ones may differ.
	WithFallbacks Certainty = "with fallback values"
	// Approximate plans hold the last values of producers in place of those that are known only after an apply.
	Approximate Certainty = "approximate"
	// Deferred Units cannot be planned before a producer has run.
	Deferred Certainty = "deferred"
	// DocumentOnly Units were compared without running a driver.
	DocumentOnly Certainty = "document only"
)

// An Awaited is one value that a Unit waits for.
type Awaited struct {
	// Value names it: "infrastructure.api_url".
	Value string `json:"value"`
	// At is the JSON Pointer of the reference, and Cause the reason why it is unresolved.
	At    string `json:"pointer"`
	Cause string `json:"cause"`
	// Unknown reports that the Unit was planned with the value unknown, instead of with its last value.
	Unknown bool `json:"unknown,omitempty"`
}

// A Fallback is a use of dryFallback: its JSON Pointer and its reference.
type Fallback struct {
	At        string `json:"pointer"`
	Reference string `json:"reference"`
}

// Losses counts the resources that the Unit's plan destroys or replaces.
func (u UnitResult) Losses() int { return u.Changes.Destroy + u.Changes.Replace }

// Teardown reports whether the Unit is marked for deletion by the plan.
func (u UnitResult) Teardown() bool { return u.Forecast != nil && u.Forecast.Teardown }

// Approximate reports whether the plan was made with last values in place of those that are known only after an apply.
func (u UnitResult) Approximate() bool {
	return u.Forecast != nil && u.Forecast.Certainty == Approximate
}

// Unplanned reports whether the Unit will run without a plan, so that its changes are unknown.
func (u UnitResult) Unplanned() bool {
	f := u.Forecast
	if f == nil || f.Teardown {
		return false
	}
	documentOnly := u.Outcome == Planned && f.Certainty == DocumentOnly
	deferred := u.Outcome == Waiting && f.Certainty == Deferred
	return documentOnly || deferred
}

// Predicted summarizes the planned changes. A missing or approximate plan never yields "no changes".
func (u UnitResult) Predicted() string {
	switch {
	case u.Unplanned():
		return "not planned"
	case u.Approximate() && !u.Changes.Any():
		return "may change"
	}
	return u.Changes.String()
}

// Unauthored returns the notice for a deployed Unit whose document was removed, or "".
func (u UnitResult) Unauthored() string {
	if u.DeleteWith == "" {
		return ""
	}
	return "not authored any more, stays until it is deleted: " + u.DeleteWith
}

// A PlanCount sums up the plan of an environment.
type PlanCount struct {
	Change    int // Units with changes, including deletions
	Run       int // Units that would run without changing a resource
	Unplanned int // Units whose changes are unknown
	Waiting   int // Units that would not run
	Failed    int
	Unchanged int
	Stays     int // unchanged Units whose documents were removed
	// May counts Units whose approximate plan shows no change.
	May int
	// ApproximateChange is the part of Change that has approximate plans.
	ApproximateChange    int
	Certain, Approximate Losses // destructive changes, by certainty
	Teardown             int    // Units
	Unrefreshed          int    // Units whose plan did not read the live infrastructure
}

// Losses counts destroyed, replaced and forgotten resources.
type Losses struct{ Destroy, Replace, Forget int }

// CountPlan counts a plan's Units and destructive changes.
func CountPlan(run Run) PlanCount {
	var c PlanCount
	for _, u := range run.Units {
		if u.Changes.Unrefreshed {
			c.Unrefreshed++
		}
		approximate := 0
		losses := &c.Certain
		if u.Approximate() {
			approximate = 1
			losses = &c.Approximate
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

// Destroys counts the destroyed or replaced resources and the deleted Units. It includes approximate plans.
func (c PlanCount) Destroys() int {
	return c.Certain.Destroy + c.Certain.Replace + c.Approximate.Destroy + c.Approximate.Replace + c.Teardown
}

// Destructive reports whether the plan destroys or replaces anything.
func (c PlanCount) Destructive() bool { return c.Destroys() > 0 }

// Forgets counts the resources that will no longer be managed. It includes approximate plans.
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

// loss describes the destructive changes, or returns "".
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

// Unreviewed returns the warning for a plan that ran no driver, in an environment that deploys only reviewed plans.
func Unreviewed() Problem {
	return Problem{Severity: Warning, Message: "the deployment will be blocked after the merge, because this plan ran no driver and does not count as reviewed",
		Fix: "for a full plan, push a commit of your own to a branch of this repository; or approve the blocked run after the merge"}
}

// RefreshNote returns the suffix ", not refreshed" if the plan did not read the live infrastructure, and "" otherwise.
func (u UnitResult) RefreshNote() string {
	if u.Changes.Unrefreshed {
		return ", not refreshed"
	}
	return ""
}
