package console

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// next returns the NEXT line of status (docs/spec/inspection.md, section 6).
func next(run report.Run) string {
	if run.Status != nil {
		if step := run.Status.NextStep(); step != "" {
			return step
		}
	}
	if slices.ContainsFunc(run.Units, func(u report.UnitResult) bool { return u.State == report.Materialized }) {
		return "none; all units are complete"
	}
	return "none; all units are clean"
}
