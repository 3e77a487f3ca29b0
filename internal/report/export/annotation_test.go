package export

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestAnnotations(t *testing.T) {
	t.Parallel()
	run := reporttest.ConvergeRun()
	run.Problems = append(run.Problems, report.Problem{Severity: report.Warning, Unit: "app", Position: report.Position{File: "a.yaml", Line: 2}, Message: "waits on a Unit that failed"})
	run.Units = append(run.Units, report.UnitResult{Unit: "queue", Outcome: report.Drifted, Changes: driver.Changes{Update: 2}})
	want := []Annotation{
		{Level: report.Error, Title: "db in dev failed", Message: "Error: no such zone\n```\n# injected", File: "deploy/dev/units/db.yaml", Line: 1, Column: 1},
		{Level: report.Warning, Title: "Warning for dev", Message: "/spec/x|y: unknown <field>; remove it", File: "gitopsctr.yaml", Line: 3, Column: 9},
		{Level: report.Warning, Title: "Warning for app", Message: "waits on a Unit that failed", File: "a.yaml", Line: 2},
		{Level: report.Warning, Title: "queue in dev has drifted", Message: "2 to update"},
		{Level: report.Notice, Title: "dev changed", Message: "applied net; destroyed old"},
	}
	if diff := cmp.Diff(want, Annotations(run)); diff != "" {
		t.Errorf("Annotations (-want +got):\n%s", diff)
	}
}

// What nobody has planned is not told as "no changes".
func TestAnnotationsOfAPlan(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		certainty report.Certainty
		changes   driver.Changes
		want      string
	}{
		{report.Exact, driver.Changes{Update: 1}, "1 to update: new Unit"},
		{report.DocumentOnly, driver.Changes{}, "not planned: new Unit"},
		{report.Approximate, driver.Changes{}, "may change: new Unit"},
	} {
		run := report.Run{Operation: "plan", Environment: "dev", Units: []report.UnitResult{{Unit: "app", Outcome: report.Planned, Reason: "new Unit", Changes: test.changes, Forecast: &report.Forecast{Certainty: test.certainty}}}}
		if got := Annotations(run); len(got) != 1 || got[0].Message != test.want {
			t.Errorf("%s: got %+v, want %q", test.certainty, got, test.want)
		}
	}
}

// A failure stands where the tool says that the fault is, as far as that is a file of the repository.
func TestFailureIsAtTheToolsPosition(t *testing.T) {
	t.Parallel()
	authored := report.Position{File: "deploy/app.yaml", Line: 3}
	for text, want := range map[string]report.Position{
		"Error: Unsupported argument\n\n  on main.tf line 7, in resource \"x\" \"y\":": {File: "infra/app/main.tf", Line: 7},
		"│ Error: Invalid\n│ \n│   on ../modules/net/a.tf line 12:\n":                  {File: "infra/modules/net/a.tf", Line: 12},
		"Error: Invalid\n\n  on .terraform/modules/net/a.tf line 12:":                  authored,
		"Error: Invalid\n\n  on ../../../etc/passwd line 1:":                           authored,
		"Error: no credentials": authored,
	} {
		run := report.Run{Environment: "dev", Units: []report.UnitResult{{Unit: "app", Outcome: report.Failed, Err: text, Position: authored, SourceDir: "infra/app"}}}
		if got := Annotations(run)[0]; got.File != want.File || got.Line != want.Line {
			t.Errorf("%q is at %s:%d, want %s:%d", text, got.File, got.Line, want.File, want.Line)
		}
	}
}

func TestAnnotationsAreLimitedPerLevel(t *testing.T) {
	t.Parallel()
	tests := []struct{ failed, waiting, want int }{
		{10, 0, 10}, {11, 0, 10}, {200, 10, 20}, {10, 11, 20}, {0, 0, 0},
	}
	for _, tt := range tests {
		t.Run(fmt.Sprintf("%d failed, %d waiting", tt.failed, tt.waiting), func(t *testing.T) {
			t.Parallel()
			run := report.Run{Environment: "dev"}
			for i := range tt.failed {
				run.Units = append(run.Units, report.UnitResult{Unit: fmt.Sprintf("f%d", i), Outcome: report.Failed})
			}
			for i := range tt.waiting {
				run.Units = append(run.Units, report.UnitResult{Unit: fmt.Sprintf("w%d", i), Outcome: report.Waiting})
			}
			got := Annotations(run)
			if len(got) != tt.want {
				t.Errorf("got %d annotations, want %d", len(got), tt.want)
			}
			all := fmt.Sprint(got)
			for _, u := range run.Units {
				if !strings.Contains(all, u.Unit) {
					t.Errorf("%s is not mentioned", u.Unit)
				}
			}
		})
	}
}

func TestAggregateAnnotation(t *testing.T) {
	t.Parallel()
	run := report.Run{Environment: "dev"}
	for i := range 12 {
		run.Problems = append(run.Problems, report.Problem{Severity: report.Notice, Unit: fmt.Sprintf("u%d", i/2), Message: "m"})
	}
	want := Annotation{Level: report.Notice, Title: "12 notices in dev", Message: "12 notices; the first 9 follow, the log and the job summary have all. They are about: u0, u1, u2, u3, u4, u5"}
	got := Annotations(run)
	if diff := cmp.Diff(want, got[0]); diff != "" {
		t.Errorf("first annotation (-want +got):\n%s", diff)
	}
}

func TestAnnotationTextIsBounded(t *testing.T) {
	t.Parallel()
	run := report.Run{Units: []report.UnitResult{{Unit: strings.Repeat("n", 300), Outcome: report.Failed, Err: strings.Repeat("😀\x1b[1m", 5000)}}}
	got := Annotations(run)[0]
	if n := len(utf16.Encode([]rune(got.Message))); n != 4095 { // 2047 pairs and the mark
		t.Errorf("message has %d code units, want 4095", n)
	}
	if strings.Contains(got.Message, "\x1b") || !strings.HasSuffix(got.Message, "😀…") {
		t.Errorf("message is not clean or not marked as cut: …%q", got.Message[len(got.Message)-20:])
	}
	if n := len(utf16.Encode([]rune(got.Title))); n != 255 {
		t.Errorf("title has %d code units, want 255", n)
	}
}
