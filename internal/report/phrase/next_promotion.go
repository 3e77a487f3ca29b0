package phrase

import "github.com/gitopsctr/gitopsctr/internal/report"

// OnlyPromotes reports whether a run is a plan that has changes for the next promotion, and nothing else to show.
func OnlyPromotes(run report.Run) bool {
	if len(report.Shown(run).NextPromotion) == 0 || len(run.AfterLift) > 0 || run.Stopped || hasFailed(run) {
		return false
	}
	return len(GroupingOf(run).In(run.Units, Unchanged, Postponed)) == len(run.Units)
}

// NextPromotion returns the first line of the page of a plan that only promotes. The marker of its comment has the Headline instead,
// which says that the merge leaves nothing to deploy.
func (s Style) NextPromotion(run report.Run) Headline {
	held, promoted := report.SplitHeld(run.NextPromotion)
	mark := Changes
	switch {
	case len(promoted) == 0:
		mark = Paused
	case isRisky(promoted):
		mark = Risky
	}
	return Headline{mark, detailed("Next promotion to "+s.name(run.Environment), plannedChangesOf(promoted)) + later("on hold", held)}
}
