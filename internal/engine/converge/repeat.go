package converge

import (
	"cmp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// withEarlierChanges returns the result of a Unit's next task in one run, with the changes of the tasks before it.
func withEarlierChanges(last, next report.UnitResult) report.UnitResult {
	applied, found := last.EarlierApply()
	if last.Is(report.Applied) {
		applied, found = last, true
	}
	if !next.Is(report.Applied, report.Unchanged) {
		if found {
			next.Earlier.Applied = &applied.Changes
		}
		return next
	}
	// A task can fail after its changes, for example when it publishes its Receipt. The next one then finds nothing left to do.
	failedLate := last.Outcome == report.Failed && last.Changes.Any()
	leftNothing := next.Is(report.Applied) && !next.Changes.Any()
	if failedLate && leftNothing {
		next = asOneApply(last, next)
	}
	if !found {
		return next
	}
	return asOneApply(applied, next)
}

// asOneApply merges a task that has made changes into a later one that has succeeded.
func asOneApply(first, second report.UnitResult) report.UnitResult {
	both := combine(first, second)
	if !second.Changes.Any() {
		both.Changes = first.Changes
	}
	if both.Is(report.Unchanged) {
		return both.WithOutcome(report.Applied, both.Reason)
	}
	return both
}

// combine merges the result of a task into that of a later task of its Unit.
func combine(first, second report.UnitResult) report.UnitResult {
	second.Changes = combineChanges(first.Changes, second.Changes)
	second.Action = first.Action
	second.GivenApproval = cmp.Or(second.GivenApproval, first.GivenApproval)
	second.Duration += first.Duration
	second.PlanText = first.PlanText + second.PlanText
	isRepeated := func(w *report.Explanation) bool { return slices.ContainsFunc(first.Warnings, w.Equal) }
	second.Warnings = slices.Concat(first.Warnings, slices.DeleteFunc(slices.Clone(second.Warnings), isRepeated))
	return second
}

// combineChanges adds the resources of first to c. If both change a resource, the later action counts, unless it would hide a loss:
// a resource that was destroyed and exists again counts as replaced.
func combineChanges(first, c driver.Changes) driver.Changes {
	counters := map[string]*int{"create": &c.Create, "update": &c.Update, "replace": &c.Replace, "destroy": &c.Destroy,
		"forget": &c.Forget, "move": &c.Move, "import": &c.Import}
	c.Resources = slices.Clone(c.Resources)
	index := map[string]int{}
	for i, r := range c.Resources {
		index[r.Address] = i
	}
	for _, r := range first.Resources {
		switch i, listed := index[r.Address]; {
		case !listed && counters[r.Action] != nil:
			*counters[r.Action]++
			c.Resources = append(c.Resources, r)
		case listed && hidesLoss(r.Action, c.Resources[i].Action):
			*counters[c.Resources[i].Action]--
			c.Replace++
			c.Resources[i].Action, c.Resources[i].ForcedBy = "replace", r.ForcedBy
			c.Resources[i].HoldsData = r.HoldsData
		}
	}
	return c
}

func hidesLoss(first, second string) bool {
	recreated := first == "destroy" && second == "create"
	replacementUpdated := first == "replace" && second == "update"
	return recreated || replacementUpdated
}
