package converge

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

func TestNoLaterTaskHidesAReplacement(t *testing.T) {
	t.Parallel()
	disk := func(action string) []driver.ResourceChange {
		return []driver.ResourceChange{{Address: "disk", Action: action}}
	}
	first := report.UnitResult{Unit: "db", Outcome: report.Applied, Changes: driver.Changes{Replace: 1, Resources: disk("replace")}}
	update := driver.Changes{Update: 1, Resources: disk("update")}
	tasks := map[string]report.UnitResult{
		"updates":         {Unit: "db", Outcome: report.Applied, Changes: update},
		"changes nothing": {Unit: "db", Outcome: report.Applied},
		"is re-stamped":   {Unit: "db", Outcome: report.Restamped},
		"fails":           {Unit: "db", Outcome: report.Failed, Changes: update},
		"is blocked":      {Unit: "db", Outcome: report.Blocked, Changes: update},
		"is locked":       {Unit: "db", Outcome: report.Locked},
	}
	for second := range tasks {
		for third := range tasks {
			u := withEarlierChanges(withEarlierChanges(first, tasks[second]), tasks[third])
			losses := phrase.Plain().Losses(u, 1)
			if !u.WasApplied() || !phrase.IsDestructive(u) || losses != "db replaced disk." {
				t.Errorf("the second task %s and the third %s: got %q for %+v", second, third, losses, u)
			}
		}
	}
}
