package console

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

func TestBriefOutput(t *testing.T) {
	t.Parallel()
	type events = []report.Event
	finished := func(u report.UnitResult) report.Event { return report.UnitFinished{Result: u} }
	ended := func(operation report.Operation, result report.Result, units ...report.UnitResult) report.Event {
		return report.RunFinished{Run: report.Run{Operation: operation, Environment: "prod", Result: result, Units: units}}
	}
	actions := []report.PlannedAction{{Verb: report.WillPublish, On: "desired"}, {Verb: report.WillDestroy, On: "old"},
		{Verb: report.WillApply, On: "db"}, {Verb: report.MayApply, On: "app"}}
	planned := report.UnitResult{Unit: "db", Outcome: report.Planned, Changes: driver.Changes{Destroy: 1}, PlanText: "- disk\n"}
	blocked := report.UnitResult{Unit: "db", Action: report.Apply, Outcome: report.Blocked, NeededApproval: "db:1f",
		Changes: planned.Changes, PlanText: planned.PlanText, CheckOutput: "deny: disk\n",
		Err: "blocked: the plan check failed\ndeny: disk\nTo apply it, use db:1f"}
	grown := blocked
	grown.PlanText = "- server\n"
	failed := report.UnitResult{Unit: "db", Action: report.Apply, Outcome: report.Failed, Err: "apply command: exit status 1:\n503\nlog in"}
	skipped := func(name string) report.UnitResult {
		return report.UnitResult{Unit: name, Outcome: report.Skipped, Reason: reason.Parse("its producer db failed")}
	}
	unproven := report.LeftOut{Service: "b", Reason: "it failed in dev"}
	risk := report.Notef("UNMERGED", "db: main lacks it").AsWarning()
	for _, tt := range []struct {
		name   string
		events events
		want   string
	}{
		{"only the sender's mark hides a line", events{report.Notef("DRY", "branch").AsRoutine(), report.Notef("DRY", "db: fallback"),
			report.Notef("NEW", "an unknown label")}, `
    NOTE     dry db: fallback
    NOTE     new: an unknown label`},
		{"a later run repeats neither heading nor warning", events{risk, report.RunStarted{Operation: "converge"}, risk}, `
    WARN     unmerged db: main lacks it`},
		{"only a hold is HELD", events{report.LeftOut{Service: "a", Reason: "it is on hold", OnHold: true}.Note(), unproven.Note(),
			report.RunFinished{Run: report.Run{Operation: "converge", Result: report.RunHeld, LeftOut: []report.LeftOut{unproven}}}}, `
    HELD     a is left out: it is on hold
    WARN     b is left out: it failed in dev
    RESULT   b left out`},
		{"a diff keeps equal lines", events{report.Notef("|", "+ a"), report.Notef("|", "+ a")}, `
    | + a
    | + a`},
		{"a question follows the whole preview", events{report.Preview{Actions: actions}}, `
    PUBLISH  desired
    DESTROY  old
    APPLY    db
    THEN     apply if their inputs change: app`},
		{"plans wait for their question, and replace the applies", events{report.UnitStarted{Unit: "db"},
			report.UnitOutput{Unit: "db", Line: "WARN    no cache"}, report.UnitFinished{Result: planned, Previewed: true},
			report.Preview{Actions: actions, Plans: []report.UnitResult{planned,
				report.UnitResult{Unit: "app", Outcome: report.Failed, Err: "plan: no cluster"}.AsPreviewed()}}}, `
    PLAN     db: 1 to destroy
    | - disk
    WARN     db: no cache
    PLAN     app: not planned: its plan failed
    WARN     app: plan: no cluster
    PUBLISH  desired
    DESTROY  old
    NOTE     another question follows before the run changes app
    PLAN     in total 1 to change, 1 not planned; 1 resource will be destroyed`},
		{"a teardown is announced without a question too", events{report.Preview{Actions: actions, Unasked: true}}, `
    DESTROY  old`},
		{"a driver's warning outlives its output", events{report.UnitStarted{Unit: "db"}, report.UnitOutput{Unit: "db", Line: "building\nWARN    no cache"},
			finished(report.UnitResult{Unit: "db", Outcome: report.Applied, Changes: driver.Changes{Replace: 2}})}, `
    DONE     db: 2 replaced, 0s
    WARN     db: no cache`},
		{"drift comes with its diff", events{finished(report.UnitResult{Unit: "db", Outcome: report.Drifted, Changes: driver.Changes{Update: 1}, PlanText: "~ size"})}, `
    WARN     drift db: 1 to update
    | ~ size`},
		{"a blocked plan is shown once", events{finished(planned), ended("plan", report.RunPlanned, planned), ended("promote", report.RunPublished),
			finished(blocked), ended("converge", report.RunFailed, blocked)}, `
    PLAN     db: 1 to destroy
    | - disk
    PLAN     in total 1 to change; 1 resource will be destroyed
    BLOCKED  db: the plan check failed
    | deny: disk
    RESULT   FAILED: the promotion is published, but db is blocked; 0/1 Units clean
    NEXT     to apply this plan, repeat the command with --approve db:1f`},
		{"a blocked plan that has changed is shown again", events{finished(planned), finished(grown)}, `
    PLAN     db: 1 to destroy
    | - disk
    BLOCKED  db: the plan check failed
    | deny: disk
    PLAN     db: 1 to destroy
    | - server`},
		{"a failed rollback suggests no converge of the documents", events{ended("rollback", report.RunPublished), report.UnitStarted{Unit: "db"},
			report.UnitOutput{Unit: "db", Line: "RUN     apply command\n503"}, finished(failed), ended("converge", report.RunFailed, skipped("a"), skipped("b"), failed)}, `
    | 503
    FAILED   db: apply command: exit status 1
             log in
    WAIT     a, b: waits for db, which failed
    RESULT   FAILED: the rollback is published, but db failed; 0/3 Units clean
    NEXT     gitopsctr status -e prod`},
		{"a plan names the Units whose driver did not run", events{ended("plan", report.RunFailed,
			report.UnitResult{Unit: "a", Outcome: report.Failed, Err: "a cycle"},
			report.UnitResult{Unit: "b", Outcome: report.Planned, Reason: reason.Parse("new Unit"), Forecast: &report.Forecast{Certainty: report.DocumentOnly}},
			report.UnitResult{Unit: "c", Outcome: report.Waiting, Reason: reason.Parse("marked for deletion"), Forecast: &report.Forecast{Teardown: true}})}, `
    FAILED   a: a cycle
    PLAN     b: not planned (new Unit)
    PLAN     c: marked for deletion
    RESULT   FAILED: a; 0/3 Units clean`},
		{"foreign text stays in its line", events{report.Notef("BRINGS", "db: a\x1b[2Jb\rRESULT   CLEAN")}, `
    BRINGS   db: ab
             RESULT   CLEAN`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			var out strings.Builder
			terminal := NewTerminal(&out, false)
			terminal.ThenConverges, terminal.Confirmed = true, true
			terminal.BeBrief(Brief{Title: "Promote to", Width: 100})
			terminal.Event(report.RunStarted{Operation: "promote", Environment: "prod"})
			for _, e := range tt.events {
				terminal.Event(e)
			}
			if diff := cmp.Diff("==> Promote to prod"+tt.want+"\n", out.String()); diff != "" {
				t.Errorf("screen (-want +got):\n%s", diff)
			}
		})
	}
}

func TestWrapProse(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][]string{
		"prose":                {"one two three four", "five"},
		"a command":            {"then run", "gitopsctr converge -e dev --unit a,b", "(or the form)"},
		"the end of a clause":  {"run", "git fetch origin && git show FETCH_HEAD,", "or wait"},
		"a quoted argument":    {"run", `gitopsctr hold --reason 'a; b, (c)';`, "then wait"},
		"a flag and its value": {"repeat it", "--approve db:0123456789abcdef"},
		"a loop":               {"run", "for u in a b; do gitopsctr delete unit $u; done"},
	} {
		if diff := cmp.Diff(want, wrapProse(strings.Join(want, " "), 20)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
