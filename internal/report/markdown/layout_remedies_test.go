package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A page has either the entries of the form or the command.
func TestRemedies(t *testing.T) {
	t.Parallel()
	leftOut := func(r *remedy.Remedy) report.Run {
		service := report.LeftOut{Service: "a", Reason: "it cannot go on", Remedy: r}
		return report.Run{Result: report.RunHeld, LeftOut: []report.LeftOut{service}, Problems: []report.Problem{service.Problem()}}
	}
	failed := func(r remedy.Remedy) report.Run {
		return report.Run{Result: report.RunFailed, Units: []report.UnitResult{{Unit: "db", Outcome: report.Failed, Remedies: []remedy.Remedy{r}}}}
	}
	lease := reason.Lease{Environment: "prod", Unit: "db", UID: "d1-1", Token: "t", Owner: "9001"}
	abandoned := report.UnitResult{Unit: "db", Outcome: report.Abandoned,
		Reason: reason.LeasedByEndedWorkflow.Of(lease).And(reason.RecoverWorkflow.Of(lease))}
	for _, tt := range []struct {
		name          string
		run           report.Run
		form, command string
	}{
		{"a hold in an earlier stage", leftOut(&remedy.Remedy{Operation: remedy.LiftHold, Environment: "dev", Holds: []string{"1a", "2b"}}),
			"go on\n  - To lift the hold, run the workflow for `dev` with the operation `lift-hold` and `revision` set to `1a,2b`\n",
			"go on\n  - To lift the hold, run `gitopsctr lift-hold --environment dev --hold 1a,2b`\n"},
		{"no remedy", leftOut(nil), "go on\n\n", "go on\n\n"},
		{"the form cannot name a service to converge",
			leftOut(&remedy.Remedy{Operation: remedy.Converge, Environment: "prod", Services: []string{"b"}, Covered: []string{"b/api", "b/web"}}),
			"the operation `converge` and `unit` set to `b/api,b/web`", "run `gitopsctr converge --environment prod --service b`"},
		{"a state lock", failed(remedy.Remedy{Operation: remedy.UnlockState, Environment: "prod", Name: "db", ID: "7c1f"}),
			"run the workflow for `prod` with the operation `unlock-state`, `unit` set to `db` and `id` set to `7c1f`.",
			"start the Action with `operation` set to `unlock-state`, `units` set to `db` and `id` set to `7c1f`, or run `gitopsctr exec"},
		{"an unsaved state", failed(remedy.Remedy{Operation: remedy.PushUnsavedState, Environment: "prod", Name: "db"}),
			"run the workflow for `prod` with the operation `push-unsaved-state` and `unit` set to `db`.",
			"start the Action with `operation` set to `push-unsaved-state` and `units` set to `db`, or run `gitopsctr exec"},
		{"a lease", report.Run{Result: report.RunWaiting, Units: []report.UnitResult{abandoned}},
			"has ended; once all its processes have stopped, run the workflow for `prod` with the operation `recover` and `unit` set to `db`; " +
				"if its run has stopped and the lock stays, run the workflow for `prod` with the operation `release-lease`, `unit` set to `db` and `id` set to `t`",
			"has ended; once all its processes have stopped, run `gitopsctr recover ended-runs --environment prod --unit db`; if its run has stopped"},
	} {
		tt.run.Operation, tt.run.Environment = report.OpConverge, "prod"
		for generated, want := range map[bool]string{true: tt.form, false: tt.command} {
			if got := Comment(tt.run, Options{Workflow: Workflow{Generated: generated}}); !strings.Contains(got, want) {
				t.Errorf("%s: want %q in:\n%s", tt.name, want, got)
			}
		}
	}
}

// The preview of an operation, and the list of the Units that a drift check has skipped, word a remedy as the table does.
func TestRemediesOutsideTheTable(t *testing.T) {
	t.Parallel()
	lease := reason.Lease{Environment: "prod", Unit: "db", UID: "d1-1", Token: "t", Owner: "9001"}
	why := reason.LeasedByEndedWorkflow.Of(lease).And(reason.RecoverWorkflow.Of(lease))
	o := Options{Workflow: Workflow{Generated: true}}
	var effects report.Effects
	effects.Add(report.EffectNone, why, "db")
	check := report.Run{Operation: report.OpVerify, Environment: "prod", Units: []report.UnitResult{{Unit: "db", Outcome: report.Waiting, Reason: why}}}
	for _, page := range []string{JobSummary(o, Effects("recover", "prod", effects, nil, o)), Comment(check, o)} {
		if !strings.Contains(page, "the operation `release-lease`") || strings.Contains(page, "gitopsctr recover") {
			t.Errorf("want only entries of the form in:\n%s", page)
		}
	}
}
