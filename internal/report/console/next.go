package console

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// next returns the text of NEXT in status.
func next(run report.Run) string {
	if run.Status != nil {
		if lines := run.Status.Next().Lines(); len(lines) > 0 {
			return strings.Join(lines, "\n")
		}
	}
	if run.AwaitsPromotion {
		return "deploy the edited settings, as the note above says"
	}
	if slices.ContainsFunc(run.Units, func(u report.UnitResult) bool { return u.State == report.Materialized }) {
		return "none; all units are complete"
	}
	return "none; all units are clean"
}
