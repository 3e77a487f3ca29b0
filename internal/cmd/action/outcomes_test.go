package action

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
)

// A treatment is what a step makes of one outcome: the output that lists the Unit, the values of fail-on that name it, and the levels of
// its annotations.
type treatment struct{ list, failOn, annotations string }

// The linter requires a row for each outcome, so that a new one does not inherit its treatment unnoticed.
//
//exhaustive:enforce
var treatments = map[report.Outcome]treatment{
	report.Unchanged:        {},
	report.Restamped:        {},
	report.Applied:          {list: "changed", annotations: "notice"},
	report.PartlyApplied:    {list: "changed", annotations: "notice"},
	report.Planned:          {list: "changed"},
	report.Verified:         {},
	report.Drifted:          {"drifted", "drift", "warning"},
	report.Destroyed:        {list: "changed", annotations: "notice"},
	report.Waiting:          {"waiting", "waiting", "notice"},
	report.Locked:           {"waiting", "waiting", "notice"},
	report.Abandoned:        {"waiting", "stuck waiting", "warning"},
	report.Stuck:            {"waiting", "stuck waiting", "warning"},
	report.Unconfirmed:      {"waiting", "waiting", "notice"},
	report.Failed:           {list: "failed", annotations: "error"},
	report.Blocked:          {list: "failed", annotations: "error"},
	report.Skipped:          {},
	report.BlockedUnrelated: {},
}

func TestTreatmentOfEachOutcome(t *testing.T) {
	t.Parallel()
	for outcome, want := range treatments {
		app := report.UnitResult{Unit: "app", Outcome: outcome, Changes: driver.Changes{Update: 1}}
		run := report.Run{Operation: report.OpVerify, Environment: "dev", Units: []report.UnitResult{app}}
		run.Result = report.ResultOf(run.Operation, run.Units)
		var sum tally
		sum.add(run)
		var lists, conditions, levels []string
		for name, units := range map[string][]string{"changed": sum.changed, "drifted": sum.drifted, "failed": sum.failed, "waiting": sum.waiting} {
			if len(units) > 0 {
				lists = append(lists, name)
			}
		}
		for name, f := range map[string]params.FailOn{"drift": {Drift: true}, "stuck": {Stuck: true}, "waiting": {Waiting: true}} {
			if len(f.StepProblems(operation.Outcome{Run: run})) > 0 {
				conditions = append(conditions, name)
			}
		}
		for _, a := range export.Annotations(run) {
			if strings.Contains(a.Title+a.Message, "app") {
				levels = append(levels, string(a.Level))
			}
		}
		words := func(all []string) string { return strings.Join(slices.Compact(slices.Sorted(slices.Values(all))), " ") }
		if got := (treatment{words(lists), words(conditions), words(levels)}); got != want {
			t.Errorf("%s: want %+v, got %+v", outcome, want, got)
		}
	}
}
