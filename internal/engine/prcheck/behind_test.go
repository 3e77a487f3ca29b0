package prcheck

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestPlanThatIsBehindItsBase(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		newer    bool // the newer commits of the base change the Unit
		edit     inputs.Edit
		outcome  report.Outcome
		forecast report.Forecast

		wantOutcome   report.Outcome
		wantCertainty report.Certainty
		wantOmitted   bool
	}{
		"only the pull request changes it": {edit: inputs.OwnEdit, outcome: report.Planned, wantOutcome: report.Planned, wantCertainty: report.Exact},
		"both change it": {newer: true, edit: inputs.OwnEdit, outcome: report.Planned,
			wantOutcome: report.Planned, wantCertainty: report.Approximate},
		"only the base changes it": {newer: true, outcome: report.Planned, forecast: report.Forecast{Unrelated: true},
			wantOutcome: report.Unchanged, wantCertainty: report.DocumentOnly, wantOmitted: true},
		"its failure stays": {newer: true, outcome: report.Failed, forecast: report.Forecast{Unrelated: true},
			wantOutcome: report.Failed, wantCertainty: report.DocumentOnly, wantOmitted: true},
		"the base has added it": {newer: true, outcome: report.Planned, forecast: report.Forecast{Teardown: true},
			wantOutcome: report.Unchanged, wantCertainty: report.DocumentOnly, wantOmitted: true},
		"the pull request removes it": {newer: true, edit: inputs.OwnEdit, outcome: report.Planned, forecast: report.Forecast{Teardown: true},
			wantOutcome: report.Planned, wantCertainty: report.Approximate},
	} {
		row.forecast.Certainty = report.Exact
		run := report.Run{Units: []report.UnitResult{{Unit: "web", Outcome: row.outcome, Forecast: &row.forecast}}}
		l := lag{branch: "main", units: map[string]bool{"web": row.newer}, own: map[string]inputs.Edit{"web": row.edit}}
		omitted := l.correct(&run, report.UnitResult.Unrelated, operation.Reporter{}.Quiet())
		if got := run.Units[0]; got.Outcome != row.wantOutcome || got.Forecast.Certainty != row.wantCertainty {
			t.Errorf("%s: want %v and %v, got %v and %v", name, row.wantOutcome, row.wantCertainty, got.Outcome, got.Forecast.Certainty)
		}
		if slices.Contains(omitted, "web") != row.wantOmitted || len(run.Problems) != 1 {
			t.Errorf("%s: want omitted %t and one warning, got %v and %v", name, row.wantOmitted, omitted, run.Problems)
		}
	}
}
