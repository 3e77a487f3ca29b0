package markdown

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// TestEveryOutcomeIsInOneGroup pairs each outcome of a deployment with each outcome of the drift check after it.
func TestEveryOutcomeIsInOneGroup(t *testing.T) {
	t.Parallel()
	results := map[report.Outcome]report.Result{report.Failed: report.RunFailed, report.Waiting: report.RunWaiting, report.Drifted: report.RunDrifted}
	runWith := func(operation report.Operation, outcome report.Outcome) report.Run {
		u := report.UnitResult{Unit: "db", Outcome: outcome}
		if outcome == report.Applied {
			u.Changes = driver.Changes{Destroy: 1}
		}
		return report.Run{Operation: operation, Environment: "dev", Result: cmp.Or(results[outcome], report.RunClean), Units: []report.UnitResult{u}}
	}
	for _, deployed := range []report.Outcome{report.Unchanged, report.Applied, report.Waiting, report.Skipped, report.Failed} {
		for _, checked := range []report.Outcome{report.Verified, report.Drifted, report.Waiting, report.Failed} {
			page, err := reporttest.ReadPage(JobSummary(Options{}, CheckedResult(runWith("converge", deployed), runWith("verify", checked), false, Options{})))
			switch {
			case err != nil, page.Says["db"] == "",
				page.Failed() != (deployed == report.Failed || checked == report.Failed),
				page.Succeeded() && checked == report.Drifted,
				deployed == report.Applied && !strings.Contains(page.Text, "destroyed 1 resource"):
				t.Errorf("%s and then %s: %v\n%s", deployed, checked, err, page.Text)
			}
		}
	}
}

func TestOutcomeCallsUnchangedOnlyWhatRanBeforeTheMerge(t *testing.T) {
	t.Parallel()
	merge := time.Unix(1e9, 0)
	for name, c := range map[string]struct {
		ran, merged time.Time
		want        string
	}{
		"before the merge":      {merge.Add(-time.Hour), merge, "is unchanged"},
		"in an earlier attempt": {merge.Add(time.Minute), merge, "was deployed by an earlier run"},
		"at an unknown time":    {time.Time{}, merge, "was deployed by an earlier run"},
		"the merge is unknown":  {merge, time.Time{}, "was deployed by an earlier run"},
	} {
		run := reporttest.CleanRun(1)
		run.Units[0].LastSuccess = c.ran
		if page, err := reporttest.ReadPage(Outcome(run, c.merged, Options{})); err != nil || page.Says["u"] != c.want {
			t.Errorf("%s: want %q, got %q, %v", name, c.want, page.Says["u"], err)
		}
	}
}

func TestOutcomeCallsARestampedUnitUnchanged(t *testing.T) {
	t.Parallel()
	run := reporttest.CleanRun(1)
	run.Units[0].Outcome = report.Restamped
	if page, err := reporttest.ReadPage(Outcome(run, time.Unix(1e9, 0), Options{})); err != nil || page.Says["u"] != "is unchanged" {
		t.Errorf("want an unchanged Unit, got %q, %v", page.Says["u"], err)
	}
}

func TestErrorOfASharedModuleIsShownOnce(t *testing.T) {
	t.Parallel()
	diagnostic := func(file, detail string) string {
		return "\nError: Invalid value\n  on " + file + " line 2:\n" + detail
	}
	first := diagnostic("../m/main.tf", "a")
	for name, c := range map[string]struct {
		second, file string
		copies       int
	}{
		"a deeper root":  {diagnostic("../../m/main.tf", "a"), "m/main.tf", 1},
		"two calls":      {first + first, "m/main.tf", 1},
		"another value":  {diagnostic("../m/main.tf", "b"), "m/main.tf", 2},
		"another module": {diagnostic("../n/main.tf", "a"), "n/main.tf", 2},
	} {
		failed := func(unit, text, file string) report.UnitResult {
			return report.UnitResult{Unit: unit, Outcome: report.Failed, Action: report.Plan, Err: "terraform init: exit status 1:" + text,
				ToolErrAt: report.Position{File: file, Line: 2}}
		}
		run := report.Run{Operation: report.OpPlan, Environment: "dev", Result: report.RunFailed,
			Units: []report.UnitResult{failed("a", first, "m/main.tf"), failed("b", c.second, c.file)}}
		page := JobSummary(Options{}, Result(run, Options{}))
		if hasTable := strings.Contains(page, "| Unit |"); strings.Count(page, "Error: ") != c.copies || hasTable != (c.copies > 1) {
			t.Errorf("%s: want %d errors, and a table only for two:\n%s", name, c.copies, page)
		}
	}
}

func TestMergeBehindAGateOnlyProposes(t *testing.T) {
	t.Parallel()
	run := report.Run{Operation: "plan", Gated: true, Units: []report.UnitResult{{Unit: "db", Outcome: report.Planned}}}
	if got := Comment(run, Options{}); strings.Contains(got, "Merge to deploy") || !strings.Contains(got, "Merge to propose") {
		t.Errorf("want the advice to propose, got:\n%s", got)
	}
}

func TestDeletionShowsWhateverFollowsIt(t *testing.T) {
	t.Parallel()
	const recreated, missing = "> `db` was deleted and recreated.\n", "> `db` was deleted, and is not recreated yet.\n"
	script := driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Action: "update", Address: driver.ScriptAddress}}}
	for name, c := range map[string]struct {
		successor report.UnitResult
		want      string
	}{
		"a script":               {report.UnitResult{Outcome: report.Applied, State: report.Clean, Changes: script}, recreated},
		"no changes":             {report.UnitResult{Outcome: report.Applied, State: report.Clean}, recreated},
		"another run applies it": {report.UnitResult{Outcome: report.Unchanged, State: report.Clean}, recreated},
		"it needs no driver":     {report.UnitResult{Outcome: report.Unchanged, State: report.Materialized}, recreated},
		"it awaits a review":     {report.UnitResult{Outcome: report.Waiting, State: report.Wait}, missing},
		"its producer fails":     {report.UnitResult{Outcome: report.Skipped, State: report.Ready}, missing},
	} {
		c.successor.Unit, c.successor.Earlier.Deleted = "db", true
		page, err := reporttest.ReadPage(Comment(report.Run{Operation: "converge", Units: []report.UnitResult{c.successor}}, Options{}))
		if err != nil || !strings.Contains(page.Text, c.want) || len(page.Units(reporttest.Untouched)) > 0 {
			t.Errorf("%s: want %q, got %v:\n%s", name, c.want, err, page.Text)
		}
	}
}

func TestStatusLeadsWithAFailedUnit(t *testing.T) {
	t.Parallel()
	run := report.Run{Operation: "status", Environment: "dev",
		Units: []report.UnitResult{{Unit: "api", Outcome: report.Unchanged, State: report.Ready}, {Unit: "db", Outcome: report.Unchanged, State: report.Ready}},
		Status: &report.EnvironmentStatus{Units: []report.UnitOverview{
			{Unit: "api", Flags: []report.Flag{report.FlagPending}}, {Unit: "db", Flags: []report.Flag{report.FlagFailed}},
		}}}
	const want = "⚠️ Status of `dev`: 1 Unit failed earlier, and 1 Unit is not deployed yet"
	if page, err := reporttest.ReadPage(Comment(run, Options{})); err != nil || page.Headline != want {
		t.Errorf("want %q, got %v:\n%s", want, err, page.Text)
	}
}

func TestLossesOfAnOvertakenUnitAreFacts(t *testing.T) {
	t.Parallel()
	lost := driver.Changes{Destroy: 1}
	u := report.UnitResult{Unit: "db", Outcome: report.Waiting, Action: report.Apply, Changes: lost, Earlier: report.Progress{Applied: &lost}}
	const want = "> `db` destroyed 1 resource.\n"
	if got := Comment(report.Run{Operation: "converge", Units: []report.UnitResult{u}}, Options{}); !strings.Contains(got, want) {
		t.Errorf("want %q in:\n%s", want, got)
	}
}
