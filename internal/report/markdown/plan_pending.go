package markdown

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// pending renders the work that was already pending on the base of the pull request.
func (p planPage) pending() []section {
	units := unrelatedWork(p.run)
	sections := p.later(units, "pending warning", "Already pending",
		"This pull request does not cause these changes, and is not their review. The next deployment applies those that are not blocked.")
	return append(sections, p.checks(units))
}

// unrelatedWork returns the unrelated Units that a deployment would run. Those that only await a delete command have their own list.
func unrelatedWork(run report.Run) []report.UnitResult {
	return slices.DeleteFunc(slices.Clone(run.Units), func(u report.UnitResult) bool {
		return !u.Unrelated() || (u.Outcome == report.Unchanged && !u.Teardown())
	})
}
