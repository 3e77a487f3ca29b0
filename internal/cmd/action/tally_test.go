package action

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestListsOfUnitsFollowTheirFinalState(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		unit             report.UnitResult
		changed, waiting bool
	}{
		"applied":                         {report.UnitResult{Outcome: report.Applied, State: report.Clean}, true, false},
		"applied, with deferred work":     {report.UnitResult{Outcome: report.PartlyApplied, State: report.Ready}, true, true},
		"applied, and its next one waits": {report.UnitResult{Outcome: report.Applied, State: report.Wait}, true, true},
		"deleted, and then failed":        {report.UnitResult{Outcome: report.Failed, State: report.Ready, Earlier: report.Progress{Deleted: true}}, true, false},
		"deleted, and then waiting":       {report.UnitResult{Outcome: report.Waiting, State: report.Wait, Earlier: report.Progress{Deleted: true}}, true, true},
		"published, but not started":      {report.UnitResult{Outcome: report.Unchanged, State: report.Ready}, false, false},
	} {
		test.unit.Unit = "db"
		var sum tally
		sum.add(report.Run{Operation: "converge", Units: []report.UnitResult{test.unit}})
		if slices.Contains(sum.changed, "db") != test.changed || slices.Contains(sum.waiting, "db") != test.waiting {
			t.Errorf("%s: want changed %t and waiting %t, got %v and %v", name, test.changed, test.waiting, sum.changed, sum.waiting)
		}
	}
}

func TestAppliedUnitOfACancelledRunDoesNotWait(t *testing.T) {
	t.Parallel()
	run := report.Run{Result: report.RunFailed, Units: []report.UnitResult{{Unit: "db", Outcome: report.Applied, State: report.Ready}}}
	if got := waitingUnits(run); len(got) > 0 {
		t.Errorf("want no waiting Unit, got %v", got)
	}
}

func TestOutputsCountAnApplyBeforeAFailure(t *testing.T) {
	t.Parallel()
	earlier := driver.Changes{Destroy: 1}
	var sum tally
	sum.add(report.Run{Units: []report.UnitResult{{Unit: "db", Outcome: report.Failed, Changes: driver.Changes{Update: 1}, Earlier: report.Progress{Applied: &earlier}}}})
	if !slices.Equal(sum.changed, []string{"db"}) || sum.changes.String() != "1 to destroy" {
		t.Errorf("want only the earlier change of db, got %s in %v", sum.changes, sum.changed)
	}
}
