package console

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestTerminalLeavesTheResultToTheConverge(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name       string
		run        report.Run
		wantResult bool
	}{
		{"a published promotion", report.Run{Operation: "promote", Result: report.RunPublished}, false},
		{"a promotion that leaves a service out", report.Run{Operation: "promote", Result: report.RunHeld}, false},
		{"a rollback that changes nothing", report.Run{Operation: "rollback", Result: report.RunUnchanged}, false},
		{"a promotion that a hold stops", report.Run{Operation: "promote", Result: report.RunHeld, Stopped: true}, true},
		{"a proposal that leaves a service out", report.Run{Operation: "promote", Result: report.RunHeld, Proposed: true}, true},
		{"the converge", report.Run{Operation: "converge", Result: report.RunHeld}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			var out bytes.Buffer
			terminal := NewTerminal(&out, false)
			terminal.ThenConverges = true
			terminal.Event(report.RunStarted{Operation: tt.run.Operation, Environment: "prod"})
			terminal.Event(report.RunFinished{Run: tt.run})
			if got := strings.Contains(out.String(), "RESULT"); got != tt.wantResult {
				t.Errorf("want a result: %t, got %q", tt.wantResult, out.String())
			}
		})
	}
}

func TestTerminalKeepsAHealthyRunShort(t *testing.T) {
	t.Parallel()
	converge := []report.Event{
		report.RunStarted{Operation: "converge", Environment: "dev"},
		report.RefRead{Plane: "desired", Ref: "desired/dev", Revision: reporttest.RevA},
		report.Preview{Operation: "converge", Environment: "dev",
			Actions: []report.PlannedAction{{Verb: report.WillApply, On: "net"}, {Verb: report.MayApply, On: "app"}}},
		report.Note{Word: report.LabelWait, Text: "until their producers have run: app", Previewed: true},
		report.RefUpdated{Plane: "desired", Ref: "desired/dev", New: reporttest.RevB},
		report.UnitStarted{Unit: "net", Kind: "Terraform", Action: report.Apply, Reason: reason.Parse("new Unit")},
		report.UnitOutput{Unit: "net", Line: "Creating..."},
		report.RefUpdated{Plane: "observed", Ref: "observed/dev", New: reporttest.RevC},
		report.UnitFinished{Result: report.UnitResult{Unit: "net", Action: report.Apply, Outcome: report.Applied}},
		report.RefKept{Ref: "desired/dev"},
		report.RunFinished{Run: reporttest.CleanRun(2)},
	}
	const (
		preview = "\n==> What this converge will do in dev\n    APPLY    net\n    THEN     apply if their inputs change: app\n"
		block   = "\n==> net · dev\n    CHANGED  new Unit\n    ACTION   APPLY Terraform\n    | Creating...\n"
		applied = "    APPLY    SUCCEEDED: net (no changes, 0s)\n"
		heading = "\n==> Convergence result for dev\n"
		result  = "    RESULT   CLEAN: 2/2 units; no drivers ran\n"
	)
	tests := []struct {
		name      string
		configure func(*Terminal)
		events    []report.Event
		want      string
	}{
		{"a log has no branches and commits", func(*Terminal) {}, converge, preview + block + applied + heading + result},
		{"quiet lists the actions for a prompt", func(t *Terminal) { t.Quiet = true }, converge, preview + heading + result},
		{"quiet lists no confirmed actions", func(t *Terminal) { t.Quiet, t.Confirmed = true, true }, converge, heading + result},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			var out bytes.Buffer
			terminal := NewTerminal(&out, false)
			tt.configure(terminal)
			for _, e := range tt.events {
				terminal.Event(e)
			}
			if diff := cmp.Diff(tt.want, out.String()); diff != "" {
				t.Errorf("terminal (-want +got):\n%s", diff)
			}
		})
	}
}
