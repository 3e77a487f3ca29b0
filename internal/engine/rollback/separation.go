package rollback

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// separationWarnings warns if the rollback restores Units only because they share an undeclared producer with the requested ones.
func (b *Builder) separationWarnings(view *environment.View) []report.Problem {
	if !b.request.limited() {
		return nil
	}
	// The added producers would be restored under any declaration.
	affected := slices.DeleteFunc(slices.Clone(b.materialized), func(name string) bool {
		return slices.ContainsFunc(b.producers, func(a selection.Addition) bool { return a.Unit == name })
	})
	advice := view.Separation(selection.OfState(view.State), environment.Spread{Causes: b.requested(), Affected: affected})
	if advice == "" {
		return nil
	}
	e := report.Explain("the rollback also restores other Units, only because a Unit that they share joins them into one service").Folding(advice)
	return []report.Problem{{Severity: report.Warning, Message: advice, Explanation: e}}
}
