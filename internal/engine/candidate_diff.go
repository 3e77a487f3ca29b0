package engine

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// proposedUnits compares a candidate with the state that it is built on, Unit by Unit, and adds what waits.
func proposedUnits(base *gitstate.Snapshot, c *desired.Candidate) []report.ProposedUnit {
	units := publish.Units(base, c.Edits())
	at := map[string]int{}
	for i, u := range units {
		at[u.Unit] = i
	}
	for _, d := range c.Decisions {
		i, changed := at[d.Unit]
		if !changed {
			i = -1
		}
		waits := d.Reason != "" && d.Disposition != desired.Untouched
		switch {
		case i < 0 && !waits:
			continue
		case i < 0:
			units = append(units, report.ProposedUnit{Unit: d.Unit, Change: "waits", Reason: waitReason(d)})
		case waits:
			units[i].Reason = waitReason(d)
		default:
			units[i].Reason = strings.Join(d.Causes, ", ")
		}
		if i >= 0 && d.Disposition == desired.Marked {
			units[i].Change = "marked for deletion"
		}
	}
	slices.SortFunc(units, func(a, b report.ProposedUnit) int { return strings.Compare(a.Unit, b.Unit) })
	return units
}
