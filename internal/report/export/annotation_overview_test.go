package export

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestOverviewNamesAnApplyBeforeAFailure(t *testing.T) {
	t.Parallel()
	got := overview(report.Run{Operation: "converge", Units: []report.UnitResult{
		{Unit: "db", Outcome: report.Failed, Earlier: report.Progress{Applied: &driver.Changes{Update: 1}}},
		{Unit: "web", Outcome: report.Failed},
	}})
	if len(got) != 1 || got[0].message != "applied db" {
		t.Errorf("want the notice that only db was applied, got %+v", got)
	}
}
