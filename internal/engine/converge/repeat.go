package converge

import (
	"cmp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// withEarlierChanges returns the result of a Unit's second task in one run. If that has succeeded, it includes the changes of the first.
func withEarlierChanges(first, second report.UnitResult) report.UnitResult {
	if second.Outcome != report.Applied && second.Outcome != report.Unchanged {
		return second
	}
	// A task can fail after its changes, for example when it publishes its Receipt. The second one then finds nothing left to do.
	failedLate := first.Outcome == report.Failed && !first.Blocked && first.Changes.Any()
	leftNothing := second.Outcome == report.Applied && !second.Changes.Any()
	if changed := first.Outcome == report.Applied || (failedLate && leftNothing); !changed {
		return second
	}
	both := combine(first, second)
	both.Outcome, both.Restamped = report.Applied, false
	if !second.Changes.Any() {
		both.Changes = first.Changes
	}
	return both
}

// combine merges the result of a task into the result of the task that resumed its deferred work. If both changed a
// resource, the later action is reported.
func combine(first, resumed report.UnitResult) report.UnitResult {
	c := &resumed.Changes
	counters := map[string]*int{"create": &c.Create, "update": &c.Update, "replace": &c.Replace, "destroy": &c.Destroy,
		"forget": &c.Forget, "move": &c.Move, "import": &c.Import}
	listed := map[string]bool{}
	for _, r := range c.Resources {
		listed[r.Address] = true
	}
	for _, r := range first.Changes.Resources {
		if counter := counters[r.Action]; counter != nil && !listed[r.Address] {
			*counter++
			c.Resources = append(c.Resources, r)
		}
	}
	resumed.Action = first.Action
	resumed.Approval = cmp.Or(resumed.Approval, first.Approval)
	resumed.Duration += first.Duration
	resumed.PlanText = first.PlanText + resumed.PlanText
	resumed.Warnings = slices.Compact(slices.Sorted(slices.Values(slices.Concat(first.Warnings, resumed.Warnings))))
	return resumed
}
