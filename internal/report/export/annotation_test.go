package export

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestAnnotations(t *testing.T) {
	t.Parallel()
	run := reporttest.ConvergeRun()
	run.Problems = append(run.Problems, report.Problem{Severity: report.Warning, Unit: "app", Position: report.Position{File: "a.yaml", Line: 2}, Message: "waits on a Unit that failed"})
	run.Units = append(run.Units, report.UnitResult{Unit: "queue", Outcome: report.Drifted, Changes: driver.Changes{Update: 2}})
	want := []Annotation{
		{Level: report.Error, Title: "db in dev failed", Message: "Error: no such zone\n```\n# injected", File: "deploy/dev/units/db.yaml", Line: 1, Column: 1},
		{Level: report.Warning, Title: "Warning for dev", Message: "x|y: unknown <field>; remove it", File: "gitopsctr.yaml", Line: 3, Column: 9},
		{Level: report.Warning, Title: "Warning for app", Message: "waits on a Unit that failed", File: "a.yaml", Line: 2},
		{Level: report.Warning, Title: "queue in dev has drifted", Message: "A repair of queue would update 2 resources"},
		{Level: report.Notice, Title: "dev changed", Message: "applied net\ndestroyed old\napp waits for db"},
	}
	if diff := cmp.Diff(want, Annotations(run)); diff != "" {
		t.Errorf("Annotations (-want +got):\n%s", diff)
	}
}

func TestNoticeOmitsUnitsThatChangedNothing(t *testing.T) {
	t.Parallel()
	run := report.Run{Operation: report.OpConverge, Environment: "dev", Units: []report.UnitResult{
		{Unit: "app", Outcome: report.Applied}, {Unit: "db", Outcome: report.Restamped}, {Unit: "net", Outcome: report.Applied, Changes: driver.Changes{Update: 1}},
	}}
	if diff := cmp.Diff([]Annotation{{Level: report.Notice, Title: "dev changed", Message: "applied net"}}, Annotations(run)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestEarlierFailureLinksItsRun(t *testing.T) {
	t.Parallel()
	const address = "https://forge.test/acme/shop/actions/runs/7"
	for _, why := range []reason.List{reason.FailedEarlier.List(), nil} {
		u := report.UnitResult{Unit: "app", Outcome: report.Failed, Reason: why, Err: "it failed", LastFailure: &report.FailedAttempt{RunURL: address}}
		got := Annotations(report.Run{Operation: report.OpConverge, Environment: "dev", Units: []report.UnitResult{u}})
		if len(got) != 1 || strings.HasSuffix(got[0].Message, address) != u.FailedEarlier() {
			t.Errorf("want the link only for an earlier failure; the reason is %q, got %+v", why, got)
		}
	}
}

func TestAnnotationsOfAPlan(t *testing.T) {
	t.Parallel()
	shared := report.Position{File: "modules/main.tf", Line: 4}
	unit := func(name string, edited bool, c driver.Changes) report.UnitResult {
		return report.UnitResult{Unit: name, Outcome: report.Planned, Action: report.Plan, Changes: c, Position: shared, Edited: edited, Forecast: &report.Forecast{}}
	}
	failed := func(name, err string) report.UnitResult {
		return report.UnitResult{Unit: name, Outcome: report.Failed, Err: err, Position: report.Position{File: name + ".yaml", Line: 1}}
	}
	inModule := func(name string) report.UnitResult {
		u := failed(name, "on ../m/x.tf line 2, in module."+name)
		u.ToolErrAt = report.Position{File: "m/x.tf", Line: 2}
		return u
	}
	update := driver.Changes{Update: 1}
	destroy := driver.Changes{Destroy: 1, Resources: []driver.ResourceChange{{Address: "disk.data", Action: "destroy"}}}
	warned := func(name string) report.UnitResult {
		return report.UnitResult{Unit: name, Outcome: report.Unchanged, Position: shared, Warnings: []*report.Explanation{report.Quote("deprecated")}}
	}
	invalid := func(name string, line int32, pointer, message string) report.UnitResult {
		return failed(name, "").WithError(&document.Error{File: name + ".yaml", Line: line, Column: 3, Pointer: pointer, Message: message})
	}
	at := func(action, address string, start, edit int) driver.ResourceChange {
		return driver.ResourceChange{Address: address, Action: action, Site: &driver.Site{File: "m.tf", Start: start, Edit: edit}}
	}
	located := func(name string, destroyed int, changes ...driver.ResourceChange) report.UnitResult {
		return unit(name, true, driver.Changes{Destroy: destroyed, Update: len(changes) - destroyed, Resources: changes})
	}
	guarded := func(u report.UnitResult) report.UnitResult {
		u.AddWarning(report.Quote("deprecated"))
		u.AddWarning(report.Explain("it needs an approval").Requiring(report.RequiredApproval{Losses: []string{"disk.data"}, Advice: []string{"Revert it."}}))
		return u
	}
	const approval, deprecation = " That will need an approval. Revert it.", "warning modules/main.tf:4 Warning for a: deprecated"
	for name, c := range map[string]struct {
		units    []report.UnitResult
		problems []report.Problem
		want     []string
	}{
		"a line that was not edited": {units: []report.UnitResult{unit("a", false, update)},
			want: []string{"notice :0 Plan for dev: 1 Unit changes"}},
		"a shared line": {units: []report.UnitResult{unit("a", true, update), unit("b", true, update)},
			want: []string{"notice :0 Plan for dev: 2 Units change",
				"notice modules/main.tf:4 a and b in dev will run: a will update 1 resource\nb will update 1 resource"}},
		"a destruction on a shared line": {units: []report.UnitResult{unit("a", true, update), unit("b", true, destroy)},
			want: []string{"warning modules/main.tf:4 b in dev loses resources: b destroys disk.data.\na will update 1 resource",
				"notice :0 Plan for dev: 2 Units change, and 1 resource is destroyed"}},
		"a destruction without an edit": {units: []report.UnitResult{unit("b", false, destroy)},
			want: []string{"warning :0 b in dev loses resources: b destroys disk.data.",
				"notice :0 Plan for dev: 1 Unit changes, and 1 resource is destroyed"}},
		"a shared block": {units: []report.UnitResult{located("a", 0, at("update", "x.y[0]", 1, 2), at("update", "x.y[1]", 1, 2), at("update", "x.z", 7, 0)),
			located("b", 1, at("destroy", "x.y[0]", 1, 3))},
			want: []string{"warning m.tf:3 b in dev loses resources: b destroys x.y[0].\na updates x.y[0] and x.y[1].",
				"notice :0 Plan for dev: 2 Units change, and 1 resource is destroyed"}},
		"no edited block": {units: []report.UnitResult{located("a", 0, at("update", "x.y", 1, 0))},
			want: []string{"notice :0 Plan for dev: 1 Unit changes", "notice modules/main.tf:4 a in dev will run: a will update 1 resource"}},
		"a guarded block and a removed one": {units: []report.UnitResult{guarded(located("a", 2, at("destroy", "disk.data", 5, 0),
			driver.ResourceChange{Address: "x.y", Action: "destroy", Site: &driver.Site{}}))},
			want: []string{"warning m.tf:5 a in dev loses resources: a destroys disk.data." + approval, "warning :0 a in dev loses resources: a destroys x.y.",
				deprecation, "notice :0 Plan for dev: 1 Unit changes, and 2 resources are destroyed"}},
		"a guarded loss of a chart": {units: []report.UnitResult{guarded(unit("a", false, destroy))},
			problems: []report.Problem{{Severity: report.Warning, Unit: "a", Message: "incomplete"}},
			want: []string{"warning :0 a in dev loses resources: a destroys disk.data." + approval, "warning :0 Warning for a: incomplete",
				deprecation, "notice :0 Plan for dev: 1 Unit changes, and 1 resource is destroyed"}},
		"a shared warning": {units: []report.UnitResult{warned("a"), warned("b")},
			want: []string{"warning modules/main.tf:4 Warning for a and b: deprecated", "notice :0 Plan for dev: no changes"}},
		"a mistake in a shared module": {units: []report.UnitResult{inModule("a"), inModule("b"), unit("c", true, update)},
			want: []string{"error m/x.tf:2 a and b in dev failed: on ../m/x.tf line 2, in module.a"}},
		"a cycle": {units: []report.UnitResult{invalid("a", 7, "/spec/x", "a cycle"), invalid("b", 9, "/spec/y", "a cycle")},
			want: []string{"error a.yaml:7 a and b in dev failed: a cycle"}},
		"two mistakes": {units: []report.UnitResult{failed("a", "one"), failed("b", "two")},
			want: []string{"error a.yaml:1 a in dev failed: one", "error b.yaml:1 b in dev failed: two"}},
		"a mistake that is also a warning": {units: []report.UnitResult{invalid("a", 7, "/spec/x", "no such Unit")},
			problems: []report.Problem{{Severity: report.Warning, Unit: "a", Position: report.Position{File: "a.yaml", Line: 7, Pointer: "/spec/x"}, Message: "undefined"}},
			want:     []string{"error a.yaml:7 a in dev failed: no such Unit"}},
		"a mistake that is also a problem": {units: []report.UnitResult{invalid("a", 7, "", "bad")},
			problems: []report.Problem{{Severity: report.Error, Position: report.Position{File: "a.yaml", Line: 7, Column: 3}, Message: "bad"}},
			want:     []string{"error a.yaml:7 Error in dev: bad"}},
	} {
		run := report.Run{Operation: "plan", Environment: "dev", Units: c.units, Problems: c.problems}
		if len(report.Named(run, report.Failed)) > 0 {
			run.Result = report.RunFailed
		}
		var got []string
		for _, a := range Annotations(run) {
			got = append(got, fmt.Sprintf("%s %s:%d %s: %s", a.Level, a.File, a.Line, a.Title, a.Message))
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestAnnotationOfALongErrorHasItsCause(t *testing.T) {
	t.Parallel()
	noise := strings.Repeat(strings.Repeat("copied ", 20)+"\n", 45)
	failed := report.UnitResult{Unit: "app", Outcome: report.Failed, Err: "exit status 1:\n" + noise + "error: no disk\n" + noise + "gave up"}
	got := Annotations(report.Run{Environment: "dev", Units: []report.UnitResult{failed}})[0].Message
	if !strings.Contains(got, "error: no disk") || !strings.HasSuffix(got, "gave up") {
		t.Errorf("want the first error and the end, got:\n%s", got)
	}
}

func TestAnnotationsAreLimitedPerLevel(t *testing.T) {
	t.Parallel()
	tests := []struct{ failed, stuck, want int }{
		{10, 0, 10}, {11, 0, 10}, {200, 10, 20}, {10, 11, 20}, {0, 0, 0},
	}
	for _, tt := range tests {
		t.Run(fmt.Sprintf("%d failed, %d stuck", tt.failed, tt.stuck), func(t *testing.T) {
			t.Parallel()
			run := report.Run{Environment: "dev"}
			for i := range tt.failed {
				run.Units = append(run.Units, report.UnitResult{Unit: fmt.Sprintf("f%d", i), Outcome: report.Failed, Err: fmt.Sprint(i)})
			}
			for i := range tt.stuck {
				run.Units = append(run.Units, report.UnitResult{Unit: fmt.Sprintf("w%d", i), Outcome: report.Stuck})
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
		run.Problems = append(run.Problems, report.Problem{Severity: report.Notice, Unit: fmt.Sprintf("u%d", i/2), Message: fmt.Sprint(i)})
	}
	want := Annotation{Level: report.Notice, Title: "12 notices in dev", Message: "12 notices; the first 9 follow, the log and the job summary have all. They are about: u0, u1, u2, u3, u4, u5"}
	got := Annotations(run)
	if diff := cmp.Diff(want, got[0]); diff != "" {
		t.Errorf("first annotation (-want +got):\n%s", diff)
	}
}

func TestAnnotationTextIsBounded(t *testing.T) {
	t.Parallel()
	run := report.Run{Environment: strings.Repeat("n", 300), Units: []report.UnitResult{{Unit: "a", Outcome: report.Failed, Err: strings.Repeat("😀\x1b[1m", 5000)}}}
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
