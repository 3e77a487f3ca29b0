package params_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestFailOnDestroyIgnoresSupersededFiles(t *testing.T) {
	t.Parallel()
	run := report.Run{Operation: "plan", Units: []report.UnitResult{
		{Unit: "db", Outcome: report.Planned, Changes: driver.Changes{Replace: 1}},
		{Unit: "site", Outcome: report.Planned, Changes: driver.Changes{Destroy: 2, Superseded: 2}},
	}}
	want := []report.Problem{{Severity: report.Error, Message: "fail-on forbids this plan: the plan destroys or replaces resources of db",
		Explanation: report.Explain("`fail-on` forbids this plan").Quoting("the plan destroys or replaces resources of db")}}
	if diff := cmp.Diff(want, params.FailOn{Destroy: true}.StepProblems(operation.Outcome{Run: run})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestFailOnWaitingNamesAppliedUnitsWithWorkLeft(t *testing.T) {
	t.Parallel()
	run := report.Run{Operation: "reconcile", Result: report.RunWaiting, Units: []report.UnitResult{
		{Unit: "db", Outcome: report.Applied, State: report.Ready},
		{Unit: "net", Outcome: report.Applied, State: report.Clean},
	}}
	want := []report.Problem{{Severity: report.Error, Message: "--fail-on fails this command, because Units wait: db",
		Explanation: report.Explain("%s fails this command, because %s", report.Option("fail-on"), report.Textf("Units wait: %s", report.AllNames([]string{"db"})))}}
	if diff := cmp.Diff(want, params.FailOn{Waiting: true}.CommandProblems(operation.Outcome{Run: run})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
