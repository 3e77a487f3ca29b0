package console

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// screen is what a person sees of a text with the two sequences that a live view uses.
func screen(text string) string {
	var lines []string
	for line := range strings.SplitAfterSeq(text, "\n") {
		for {
			at := strings.Index(line, "\x1b[")
			end := strings.Index(line, "A\x1b[J")
			if at != 0 || end < 0 {
				break
			}
			up := int(line[2] - '0')
			lines, line = lines[:len(lines)-up], line[end+4:]
		}
		if line != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "")
}

func TestLiveView(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	now := time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	terminal := NewTerminal(&out, false)
	terminal.BeBrief(Brief{Title: "Converge"})
	terminal.Watch(NewLive(&out, false, func() (int, int) { return 50, 24 }, func() time.Time { return now }))
	for _, e := range []report.Event{
		report.RunStarted{Operation: "converge", Environment: "dev"},
		report.Preview{Operation: "converge", Environment: "dev", Actions: []report.PlannedAction{{Verb: report.WillApply, On: "net"}, {Verb: report.WillApply, On: "database"}, {Verb: report.MayApply, On: "app"}}},
		report.UnitStarted{Unit: "net", Action: report.Apply, Reason: reason.Parse("new Unit")},
		report.UnitStarted{Unit: "database", Action: report.Apply, Reason: reason.Parse("new Unit")},
		report.UnitOutput{Unit: "net", Line: "terraform_data.a: Still creating... [10s elapsed]"},
	} {
		terminal.Event(e)
	}
	now = now.Add(75 * time.Second)
	terminal.Event(report.UnitRunning{Unit: "net"})
	const head = `==> Converge dev
    APPLY    net
    APPLY    database
    THEN     apply if their inputs change: app
`
	want := head + `
  database  APPLY    1m15s
  net       APPLY    1m15s  terraform_data.a: St…
  2 running, 0 done, up to 1 left, 1m15s
`
	if diff := cmp.Diff(want, screen(out.String())); diff != "" {
		t.Errorf("running (-want +got):\n%s", diff)
	}
	terminal.Event(report.UnitFinished{Result: report.UnitResult{Unit: "net", Action: report.Apply, Outcome: report.Failed, Err: "terraform apply: exit status 1:\nError: no such zone"}})
	terminal.Event(report.UnitFinished{Result: report.UnitResult{Unit: "database", Action: report.Apply, Outcome: report.Applied, Changes: driver.Changes{Create: 1}}})
	want = head + `    | terraform_data.a: Still creating... [10s elapsed]
    FAILED   net: terraform apply: exit status 1:
             Error: no such zone
    DONE     database: 1 created, 0s
`
	if diff := cmp.Diff(want, screen(out.String())); diff != "" {
		t.Errorf("ended (-want +got):\n%s", diff)
	}
}

// TestReportIsApart: what a plan is called for goes to the one writer, and what happens meanwhile to the other.
func TestReportIsApart(t *testing.T) {
	t.Parallel()
	var progress, result bytes.Buffer
	terminal := NewTerminal(&progress, false)
	terminal.ReportTo(&result, false)
	for _, e := range []report.Event{
		report.RunStarted{Operation: "plan", Environment: "dev"},
		report.Problem{Severity: report.Warning, Message: "look out"},
		report.UnitStarted{Unit: "net", Kind: "Terraform", Action: report.Plan, Reason: reason.Parse("new Unit")},
		report.UnitStarted{Unit: "app", Kind: "Terraform", Action: report.Plan, Reason: reason.Parse("new Unit")},
		report.UnitOutput{Unit: "net", Line: "Refreshing state..."},
		report.UnitFinished{Result: report.UnitResult{Unit: "net", Action: report.Plan, Outcome: report.Planned, Changes: driver.Changes{Create: 1}, PlanText: "\n  + resource \"a\" \"b\" {\n    }\n\nPlan: 1 to add.\n"}},
		report.UnitFinished{Result: report.UnitResult{Unit: "app", Action: report.Plan, Outcome: report.Planned}},
	} {
		terminal.Event(e)
	}
	if diff := cmp.Diff("\n==> Plan dev\n    WARN     look out\n", progress.String()); diff != "" {
		t.Errorf("progress (-want +got):\n%s", diff)
	}
	want := `
==> net · dev
    CHANGED  new Unit
    ACTION   PLAN Terraform
    |   + resource "a" "b" {
    |     }
    |
    | Plan: 1 to add.
    PLAN     SUCCEEDED: net (1 to create, 0s)

==> app · dev
    CHANGED  new Unit
    ACTION   PLAN Terraform
    PLAN     SUCCEEDED: app (no changes, 0s)
`
	if diff := cmp.Diff(want, result.String()); diff != "" {
		t.Errorf("report (-want +got):\n%s", diff)
	}
}
