package report

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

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
	ApproximateChange int
	// Approximate counts the destructive changes of approximate plans, and Certain those of all other plans. Both exclude teardowns.
	Certain, Approximate Losses
	Teardown             int // Units that are marked for deletion
	Retaining            int // those of them whose resources stay
	Unrefreshed          int // Units whose plan did not read the live infrastructure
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
		case u.Is(Failed, Skipped):
			c.Failed++
		case u.Teardown():
			c.Teardown++
			c.Change++
			if u.Forecast.Retention != "" {
				c.Retaining++
			}
		case u.Unplanned():
			c.Unplanned++
		case u.Is(Waiting):
			c.Waiting++
		case u.Outcome == Planned && u.Changes.Any():
			c.Change++
			c.ApproximateChange += approximate
		case u.Outcome == Planned && u.Approximate(), u.MayPublish():
			c.May++
		case u.Outcome == Planned:
			c.Run++
		case u.DeleteWith != nil:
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
		if n > 0 {
			parts = append(parts, wording.Plural(n, one, many))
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
		if n > 0 {
			parts = append(parts, wording.Count(n, noun)+" "+what)
		}
	}
	for _, l := range []struct {
		Losses
		verb string
	}{{c.Certain, "will"}, {c.Approximate, "may"}} {
		add(l.Destroy, "resource", l.verb+" be destroyed")
		add(l.Replace, "resource", l.verb+" be replaced")
		if l.verb == "will" {
			add(c.Teardown-c.Retaining, "unit", "will be deleted with all that it manages")
			add(c.Retaining, "unit", "will be deleted")
		}
		add(l.Forget, "resource", l.verb+" no longer be managed")
	}
	return strings.Join(parts, ", ")
}
