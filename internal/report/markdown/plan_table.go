package markdown

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// table returns the table of a plan, with a row for each Unit that is not unchanged.
func (p planPage) table(results []report.UnitResult) section {
	t := section{name: "row", open: "\n| Unit | Changes | Why |\n| --- | --- | --- |\n"}
	for _, u := range results {
		if planRank(u) != rankUnchanged {
			t.parts = append(t.parts, part{planRow(u), planRank(u)})
		}
	}
	return t
}

func planRow(u report.UnitResult) string {
	changes := u.Changes.String()
	switch {
	case u.Outcome == report.Failed, u.Outcome == report.Skipped:
		changes = "**" + string(u.Outcome) + "**"
	case u.Teardown() && u.Forecast.Remade:
		changes = "❗ deleted and recreated"
	case u.Teardown():
		changes = "❗ deleted"
		if u.Changes.Any() {
			changes += ": " + u.Changes.String()
		}
	case u.Unplanned():
		changes = "**not planned**"
	case u.Outcome == report.Waiting:
		changes = "waiting"
	case u.Outcome == report.Planned && u.Approximate() && !u.Changes.Any():
		changes = "may change"
	case losesResources(u):
		changes = "❗ " + changes
	}
	if usesAssumedValues(u) && u.Outcome == report.Planned {
		changes += " (" + string(u.Forecast.Certainty) + ")"
	}
	return "| " + strings.Join([]string{cellCode(shorten(u.Unit, 300)), changes + u.RefreshNote(), why(u)}, " | ") + " |\n"
}

// planRank returns the rank of a Unit's row in a plan. The order is failed, destructive, changed, waiting, unchanged.
func planRank(u report.UnitResult) int {
	switch {
	case u.Outcome == report.Failed || u.Outcome == report.Skipped:
		return rankFailed
	case losesResources(u):
		return rankDestroyed
	case runsWithoutChanges(u):
		return rankUnchanged
	case u.Outcome == report.Planned, u.Outcome == report.Drifted, u.Unplanned():
		return rankAttention
	case u.Outcome == report.Waiting:
		return rankWaiting
	}
	return rankUnchanged
}

// runsWithoutChanges reports whether the Unit will run, and its plan reliably shows that nothing changes.
func runsWithoutChanges(u report.UnitResult) bool {
	mayChange := u.Approximate() || u.Changes.Unrefreshed
	return keepsResources(u) && !u.Changes.Any() && !mayChange
}

// usesAssumedValues reports whether the Unit was planned with last known values or fallbacks, so that the real changes may differ.
func usesAssumedValues(u report.UnitResult) bool {
	return u.Approximate() || (u.Forecast != nil && u.Forecast.Certainty == report.WithFallbacks)
}
