package action

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

func verifyOf(outcome report.Outcome, unit string) report.Run {
	run := report.Run{Operation: "verify", Environment: "dev", Result: report.RunClean, Units: []report.UnitResult{{Unit: unit, Outcome: outcome, Action: report.Verify}}}
	switch outcome {
	case report.Drifted:
		run.Result, run.Units[0].Changes = report.RunDrifted, driver.Changes{Update: 1}
	case report.Failed:
		run.Result = report.RunFailed
	}
	return run
}

// Drift opens or updates one issue per environment. A failed verify leaves it alone, and a clean one closes it.
func TestDriftIssue(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.AddIssue(forgetest.Issue{Number: 1, State: "open", Title: "forged", Body: devMark + "x", Author: "mallory"})
	for _, step := range []struct {
		run  report.Run
		want []string // state and the Unit that the issue is about
	}{
		{verifyOf(report.Verified, "a"), nil},
		{verifyOf(report.Drifted, "a"), []string{"open `a`"}},
		{verifyOf(report.Drifted, "b"), []string{"open `b`"}},
		{verifyOf(report.Failed, "b"), []string{"open `b`"}},
		{verifyOf(report.Verified, "b"), []string{"closed "}},
		{verifyOf(report.Verified, "b"), []string{"closed "}},
		{verifyOf(report.Drifted, "c"), []string{"closed ", "open `c`"}},
		{withFailure(verifyOf(report.Drifted, "a"), "c"), []string{"closed ", "open `a``c`"}},
		{withFailure(verifyOf(report.Verified, "a"), "c"), []string{"closed ", "open `a``c`"}},
		{withFailure(verifyOf(report.Verified, "c"), "other"), []string{"closed ", "closed "}},
	} {
		j := newPullRequestJob(t, server, "dev", 10, map[string]string{"GITHUB_EVENT_NAME": "schedule", "INPUT_OPERATION": "verify", "INPUT_DRIFT-ISSUE": "true"})
		j.run(step.run, nil)
		var got []string
		for _, i := range server.Issues()[1:] {
			unit := ""
			for _, name := range []string{"`a`", "`b`", "`c`"} {
				if strings.Contains(i.Body, "| "+name) || strings.Contains(i.Body, name+" (drifted") {
					unit += name
				}
			}
			got = append(got, i.State+" "+unit)
			if i.Title != "Drift in dev" {
				t.Errorf("title %q", i.Title)
			}
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Fatalf("after %s: issues (-want +got):\n%s\n%s", step.run.Units[0].Outcome, diff, &j.log)
		}
	}
}

// The issue records when a Unit first drifted, and links to the workflow that repairs it.
func TestDriftIssueRemembers(t *testing.T) {
	t.Parallel()
	workspace := t.TempDir()
	if err := os.MkdirAll(filepath.Join(workspace, ".github/workflows"), 0o700); err != nil {
		t.Fatal(err)
	}
	workflow := "name: Operate\non:\n  workflow_dispatch:\njobs: {x: {steps: [{with: {reapply: true}}]}}\n"
	if err := os.WriteFile(filepath.Join(workspace, ".github/workflows/dispatch.yml"), []byte(workflow), 0o600); err != nil {
		t.Fatal(err)
	}
	server := forgetest.New(t)
	since := "<!-- gitopsctr:since a=2020-01-02T03%3A04%3A05Z&gone=2020-01-01T00%3A00%3A00Z -->\n"
	server.AddIssue(forgetest.Issue{Number: 1, State: "open", Title: "Drift in dev", Body: devMark + since + "x", Author: "github-actions[bot]"})
	j := newPullRequestJob(t, server, "dev", 10, map[string]string{"GITHUB_EVENT_NAME": "schedule", "INPUT_OPERATION": "verify", "INPUT_DRIFT-ISSUE": "true", "GITHUB_WORKSPACE": workspace})
	j.run(verifyOf(report.Drifted, "a"), nil)
	body := server.Issues()[0].Body
	for _, want := range []string{"<!-- gitopsctr:since a=2020-01-02T03%3A04%3A05Z -->", "| 2020-01-02 03:04 UTC", "[Operate](https://forge.test/acme/shop/actions/workflows/dispatch.yml)"} {
		if !strings.Contains(body, want) {
			t.Errorf("want %q in:\n%s", want, body)
		}
	}
}

func TestDriftIssueNeedsPermission(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.Fail(forgetest.Failure{Method: "POST", Path: "/issues", Status: 403, Message: "Resource not accessible by integration"})
	j := newPullRequestJob(t, server, "dev", 10, map[string]string{"GITHUB_EVENT_NAME": "schedule", "INPUT_OPERATION": "verify", "INPUT_DRIFT-ISSUE": "true", "INPUT_FAIL-ON": ""})
	j.run(verifyOf(report.Drifted, "a"), nil)
	if !strings.Contains(j.log.String(), "give the job issues: write") {
		t.Errorf("the log does not say what is missing:\n%s", &j.log)
	}
}

// Concurrent runs and lost responses still leave one open issue.
func TestOneDriftIssue(t *testing.T) {
	t.Parallel()
	for name, failure := range map[string]forgetest.Failure{
		"another run was faster": {Method: "POST", Path: "/issues", Before: func(s *forgetest.Server) {
			s.AddIssue(forgetest.Issue{Number: 1, State: "open", Title: "Drift in dev", Body: devMark + "x", Author: "github-actions[bot]"})
		}},
		"the answer was lost": {Method: "POST", Path: "/issues", Status: 502, Done: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			server.Fail(failure)
			j := newPullRequestJob(t, server, "dev", 10, map[string]string{"GITHUB_EVENT_NAME": "schedule", "INPUT_OPERATION": "verify", "INPUT_DRIFT-ISSUE": "true"})
			j.run(verifyOf(report.Drifted, "a"), nil)
			var open []int
			for _, i := range server.Issues() {
				if i.State == "open" {
					open = append(open, i.Number)
				}
			}
			if diff := cmp.Diff([]int{1}, open); diff != "" {
				t.Errorf("open issues (-want +got):\n%s\n%s", diff, &j.log)
			}
		})
	}
}

func withFailure(run report.Run, unit string) report.Run {
	run.Result, run.Units = report.RunFailed, append(run.Units, verifyOf(report.Failed, unit).Units...)
	return run
}

func TestDriftIssueListsRepairs(t *testing.T) {
	t.Parallel()
	for remaining, state := range map[report.Outcome]string{report.Verified: "closed", report.Drifted: "open"} {
		server := forgetest.New(t)
		j := newPullRequestJob(t, server, "dev", 10, map[string]string{"GITHUB_EVENT_NAME": "schedule", "INPUT_REPAIR-DRIFT": "true", "INPUT_DRIFT-ISSUE": "true"})
		j.result.Drift, j.result.Repaired = new(verifyOf(remaining, "b")), []string{"a"}
		j.run(report.Run{Operation: "converge", Environment: "dev", Result: report.RunClean, Units: []report.UnitResult{
			{Unit: "a", Outcome: report.Applied, Changes: driver.Changes{Update: 1}, Reason: reason.Parse("repairing drift")}}}, nil)
		if got := server.Issues(); len(got) != 1 || got[0].State != state || !strings.Contains(got[0].Body, "| `a` | updated 1 resource | it differed from Git |") {
			t.Errorf("want one %s issue with the repair, got %+v", state, got)
		}
	}
}

// devMark identifies the drift issue of dev, also in earlier releases.
const devMark = "<!-- gitopsctr:drift key=dev+. -->\n"
