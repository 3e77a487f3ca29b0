package console

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// played returns what a verbose Terminal writes for the events.
func played(colour bool, events ...report.Event) string {
	var out bytes.Buffer
	terminal := NewTerminal(&out, colour)
	terminal.Verbose = true
	for _, e := range events {
		terminal.Event(e)
	}
	return out.String()
}

func TestTerminalConverge(t *testing.T) {
	t.Parallel()
	run := reporttest.ConvergeRun()
	got := played(false,
		report.RunStarted{Operation: "converge", Environment: "dev"},
		report.RefRead{Plane: "desired", Ref: "gitopsctr/desired/dev", Revision: reporttest.RevA, Subject: "Apply desired resources to dev"},
		report.RefRead{Plane: "observed", Ref: "gitopsctr/observed/dev"},
		report.RefUpdated{Plane: "desired", Ref: "gitopsctr/desired/dev", Old: reporttest.RevA, New: reporttest.RevB, Message: "Apply desired resources to dev\n\nbody"},
		report.UnitState{Unit: "net", State: report.Ready, Reason: reason.Parse("no receipt"), Details: []report.Note{{Word: "CAUSE", Text: "source inputs changed"}}},
		report.UnitState{Unit: "app", State: report.Wait, Reason: reason.Parse("receipt does not exist: db")},
		report.UnitStarted{Unit: "net", Kind: "Terraform", Action: report.Apply, Reason: reason.Parse("no receipt")},
		report.UnitOutput{Unit: "net", Line: "\x1b[1mterraform_data.a: Creating...\x1b[0m"},
		report.UnitFinished{Result: run.Units[3]},
		report.RefUpdated{Plane: "observed", Ref: "gitopsctr/observed/dev", New: reporttest.RevC, Message: "Observe net"},
		report.UnitFinished{Result: run.Units[1]},
		report.Problem{Severity: report.Error, Position: report.Position{File: "a.yaml", Line: 3, Column: 2, Pointer: "/spec"}, Message: "bad", Fix: "mend it"},
		report.Note{Word: "MATERIALIZED", Text: "manifests"},
		report.RunFinished{Run: run},
	)
	want := `
==> Converge dev
    DESIRED  gitopsctr/desired/dev at aaaaaaaaaaaa (Apply desired resources to dev)
    OBSERVED gitopsctr/observed/dev has no receipts yet
    UPDATE   gitopsctr/desired/dev advanced to bbbbbbbbbbbb (Apply desired resources to dev)
    READY    net: no receipt
    CAUSE    source inputs changed
    WAIT     app: receipt does not exist: db

==> net · dev
    CHANGED  no receipt
    ACTION   APPLY Terraform
    | terraform_data.a: Creating...
    APPLY    SUCCEEDED: net (2 to create, 3.4s)
    UPDATE   Observation gitopsctr/observed/dev none → cccccccccccc (Observe net)
    APPLY    FAILED: db: Error: no such zone
             ` + "```" + `
             # injected
    ERROR    a.yaml:3:2: /spec: bad
             mend it
    MATERIALIZED manifests
    WARN     gitopsctr.yaml:3:9: /spec/x|y: unknown <field>
             remove it

==> Convergence result for dev
    RESULT   FAILED: db; 2/4 units clean, 1 deleted; drivers ran for net, db, old
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("terminal (-want +got):\n%s", diff)
	}
}

func TestTerminalResults(t *testing.T) {
	t.Parallel()
	waiting := reporttest.CleanRun(3)
	waiting.Result, waiting.DriversRan = report.RunWaiting, []string{"u"}
	waiting.Units[1].Outcome = report.Waiting
	drifted := report.Run{Operation: "verify", Environment: "dev", Result: report.RunDrifted, Units: []report.UnitResult{{Unit: "a", Outcome: report.Drifted}, {Unit: "b", Outcome: report.Verified}}}
	published := report.Run{Operation: "apply", Environment: "dev", Result: report.RunPublished, DesiredRef: "d/dev", DesiredRevision: "dry:" + reporttest.RevA}
	ran := reporttest.CleanRun(2)
	ran.DriversRan, ran.ObservedRevision = []string{"u", "ux"}, reporttest.RevC
	crowd := reporttest.CleanRun(40)
	crowd.ObservedRevision = reporttest.RevC
	for i := range 40 {
		crowd.DriversRan = append(crowd.DriversRan, fmt.Sprint(i+10))
	}
	tests := []struct {
		name string
		run  report.Run
		want string
	}{
		{"drivers ran for many", crowd, "\n==> Convergence result for dev\n    RESULT   CLEAN: 40/40 units; drivers ran for 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, " +
			"20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39 and 10 more\n"},
		{"nothing to do", reporttest.CleanRun(14), "\n==> Convergence result for dev\n    RESULT   CLEAN: 14/14 units; no drivers ran\n    DONE     dev: nothing to do, 14 units clean\n"},
		{"one unit", reporttest.CleanRun(1), "\n==> Convergence result for dev\n    RESULT   CLEAN: 1/1 units; no drivers ran\n    DONE     dev: nothing to do, 1 unit clean\n"},
		{"drivers ran", ran, "\n==> Convergence result for dev\n    RESULT   CLEAN: 2/2 units; drivers ran for u, ux\n"},
		{"waiting", waiting, "\n==> Convergence result for dev\n    RESULT   WAIT: 2/3 units clean; waiting: ux; drivers ran for u\n"},
		{"drift", drifted, "\n==> Verification result for dev\n    RESULT   DRIFT: a\n"},
		{"published", published, "\n==> Apply result for dev\n    RESULT   PUBLISHED: d/dev advanced to dry:aaaaaaaaaaaa\n"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(tt.want, played(false, report.RunFinished{Run: tt.run})); diff != "" {
				t.Errorf("terminal (-want +got):\n%s", diff)
			}
		})
	}
}

func TestTerminalStatus(t *testing.T) {
	t.Parallel()
	const head = "\n==> Deployment status for dev\n    DESIRED  d does not exist\n"
	run, wait := report.Advice{Step: report.StepRun}, report.Advice{Step: report.StepAwaitProducers}
	open := []report.Event{report.RunStarted{Operation: "status", Environment: "dev"}, report.RefRead{Plane: "desired", Ref: "d"}}
	tests := []struct {
		name   string
		events []report.Event
		want   string
	}{
		{"ready", []report.Event{
			report.UnitState{Unit: "a", State: report.Ready, Reason: reason.Parse("r")}, report.UnitState{Unit: "b", State: report.Wait, Reason: reason.Parse("w")},
			report.RunFinished{Run: report.Run{Operation: "status", Environment: "dev", Status: &report.EnvironmentStatus{Name: "dev",
				Units: []report.UnitOverview{{Unit: "a", Advice: run}, {Unit: "b", Advice: wait}, {Unit: "c", Advice: run}}}}},
		}, "    READY    a: r\n    WAIT     b: w\n    NEXT     gitopsctr converge -e dev\n             runs a, c\n"},
		{"waiting", []report.Event{report.RunFinished{Run: report.Run{Operation: "status", Status: &report.EnvironmentStatus{Units: []report.UnitOverview{{}, {Advice: wait}}}}}},
			"    NEXT     none ready; waiting for upstream observations\n"},
		{"materialized", []report.Event{report.RunFinished{Run: report.Run{Operation: "status", Units: []report.UnitResult{{State: report.Clean}, {State: report.Materialized}}}}},
			"    NEXT     none; all units are complete\n"},
		{"no units", []report.Event{report.RunFinished{Run: report.Run{Operation: "status"}}},
			"    NEXT     none; all units are clean\n"},
		{"broken graph", []report.Event{report.RunFinished{Run: report.Run{Operation: "status", Result: report.RunFailed}}}, ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(head+tt.want, played(false, append(open[:2:2], tt.events...)...)); diff != "" {
				t.Errorf("terminal (-want +got):\n%s", diff)
			}
		})
	}
}

func TestTerminalColours(t *testing.T) {
	t.Parallel()
	got := played(true,
		report.RunStarted{Operation: "converge", Environment: "dev"},
		report.RefRead{Plane: "desired", Ref: "d", Revision: reporttest.RevA, Subject: "S"},
		report.UnitState{Unit: "a", State: report.Ready, Reason: reason.Parse("r")},
		report.UnitStarted{Unit: "a", Kind: "T", Action: report.Verify},
		report.UnitFinished{Result: report.UnitResult{Unit: "a", Outcome: report.Drifted, Changes: driver.Changes{Update: 1}}},
	)
	want := strings.ReplaceAll(`
==> ^[1;36mConverge ^[3;4mdev^[23;24m^[0m
    ^[1mDESIRED^[0m  ^[1;36md^[0m at ^[1;33maaaaaaaaaaaa^[0m^[2m (S)^[0m
    ^[1;36mREADY^[0m    ^[1;36ma^[0m: r

==> ^[1;36ma · ^[3;4mdev^[23;24m^[0m
    ^[1;36mVERIFY^[0m   T
    ^[1;33mDRIFT^[0m    ^[1;36ma^[0m: 1 to update
`, "^[", "\x1b[")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("terminal (-want +got):\n%s", diff)
	}
}

func TestTerminalNamesUnitsThatRunTogether(t *testing.T) {
	t.Parallel()
	got := played(false,
		report.UnitStarted{Unit: "a", Kind: "T", Action: report.Plan},
		report.UnitOutput{Unit: "a", Line: "alone"},
		report.UnitStarted{Unit: "b", Kind: "T", Action: report.Plan},
		report.UnitOutput{Unit: "b", Line: "one\rtwo"},
		report.UnitRunning{Unit: "a", Elapsed: 30 * time.Second},
		report.UnitRunning{Unit: "a", Elapsed: 60 * time.Second},
		report.UnitFinished{Result: report.UnitResult{Unit: "b", Action: report.Plan, Outcome: report.Planned}},
		report.UnitOutput{Unit: "a", Line: "alone again"},
	)
	want := `
==> a
    ACTION   PLAN T
    | alone

==> b
    ACTION   PLAN T
    b | one
    b | two
    RUN      a: still running after 1m0s
    PLAN     SUCCEEDED: b (no changes, 0s)
    a | alone again
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("terminal (-want +got):\n%s", diff)
	}
}

func TestTerminalKeepsForeignTextInItsLine(t *testing.T) {
	t.Parallel()
	got := played(false, report.UnitState{Unit: "a\x1b[2Jb", State: report.Wait, Reason: reason.Parse("x\n    READY    fake\x07")})
	want := "    WAIT     ab: x\n                 READY    fake\n"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("terminal (-want +got):\n%s", diff)
	}
}

// The lines of an intent fit a terminal of 80 columns, as long as names do.
func TestIntentFitsATerminal(t *testing.T) {
	t.Parallel()
	i := report.Preview{Operation: "converge", Environment: "dev", Actions: []report.PlannedAction{{Verb: report.WillDestroy, On: "cache", Kind: "Terraform", Reason: reason.Parse("marked for deletion")}}}
	for name := range strings.FieldsSeq("frontend-1 frontend-2 frontend-3 frontend-4 frontend-5 frontend-6") {
		i.Actions = append(i.Actions, report.PlannedAction{Verb: report.MayApply, On: name})
	}
	var got []string
	for _, line := range (&Transcript{}).Lines(i) {
		got = append(got, strings.Split(line.String(), "\n")...)
	}
	want := []string{
		"", "==> What this converge will do in dev",
		"    DESTROY  cache (Terraform): marked for deletion",
		"    THEN     apply if their inputs change: frontend-1, frontend-2, frontend-3,",
		"             frontend-4, frontend-5, frontend-6",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("lines (-want +got):\n%s", diff)
	}
}
