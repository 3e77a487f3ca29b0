package rollback

import (
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// separationWarnings warns if the rollback restores Units only because they share an undeclared producer with the requested ones.
func (b *Candidate) separationWarnings(view *environment.View) []report.Problem {
	if !b.request.limited() {
		return nil
	}
	advice := view.Separation(selection.OfState(view.State), environment.Spread{Causes: b.requested(), Affected: b.materialized})
	if advice == "" {
		return nil
	}
	return []report.Problem{{Severity: report.Warning, Message: advice}}
}
