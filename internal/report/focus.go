package report

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// IsAbout reports whether a problem belongs on the page of a run. Errors, and problems of the environment or the job, always do.
func (r Run) IsAbout(p Problem) bool {
	isPending := func(u UnitResult) bool { return u.Unit == p.Unit && u.Unrelated() }
	switch {
	case p.Severity == Error:
		return true
	case p.OfImageBuild && r.Operation != OpValidate:
		return slices.ContainsFunc(r.Units, func(u UnitResult) bool { return u.Changes.Publication == driver.BuildImage })
	case p.Explanation != nil && p.Explanation.About != nil:
		return r.Concerns(p.Explanation.About)
	case slices.ContainsFunc(r.Units, isPending):
		return r.Concerns([]string{p.Unit})
	}
	return true
}

// Concerns reports whether the page of a run is about any of some Units. A run without a Focus is about the Units that it has or leaves
// out. If it has none, it is about the whole environment.
func (r Run) Concerns(units []string) bool {
	isGiven := func(name string) bool { // a Focus may name a Stack
		return slices.ContainsFunc(units, func(unit string) bool { return unit == name || resource.StackOf(unit) == name })
	}
	hasGiven := func(u UnitResult) bool { return isGiven(u.Unit) }
	if slices.ContainsFunc(r.NextPromotion, hasGiven) {
		return true
	}
	if r.Focus != nil {
		return slices.ContainsFunc(r.Focus, isGiven)
	}
	leavesOutGiven := func(l LeftOut) bool { return slices.ContainsFunc(l.Units, isGiven) }
	return len(r.Units) == 0 || slices.ContainsFunc(r.Units, hasGiven) || slices.ContainsFunc(r.LeftOut, leavesOutGiven)
}
