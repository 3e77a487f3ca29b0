package action

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestOutcomeReachesEveryDeliveredPullRequest(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	for number := 1; number <= 4; number++ {
		server.AddIssue(forgetest.Issue{Number: number, State: "closed", Head: "topic", Base: "main", HeadFullName: forgetest.Repository, Merged: fmt.Sprint("m", number)})
		j := newPullRequestJob(t, server, "dev", number, nil)
		event := j.env["GITHUB_EVENT_PATH"]
		if err := os.WriteFile(event, []byte(strings.Replace(read(t, event), "7", fmt.Sprint(number), 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		plan := planOf("dev", "a")
		if number == 3 { // it changes nothing in this environment
			plan.Units[0].Outcome = report.Unchanged
		}
		j.run(plan, nil)
	}
	all := []string{"m4", "m3", "direct", "m2", "m1"}
	for i, step := range []struct {
		event   string
		commits []string
		result  report.Result
		want    []string // the run whose outcome each pull request shows
	}{
		{"push", all[4:], report.RunClean, []string{"10", "", "", ""}},
		{"push", all, report.RunFailed, []string{"10", "11", "", "11"}},
		{"schedule", all, report.RunFailed, []string{"10", "11", "", "11"}},
		{"workflow_dispatch", all, report.RunClean, []string{"10", "13", "", "13"}},
		{"schedule", all, report.RunClean, []string{"10", "13", "", "13"}},
	} {
		j := newPullRequestJob(t, server, "dev", 10+i, map[string]string{"GITHUB_EVENT_NAME": step.event, "GITHUB_REF": "refs/heads/main",
			"GITHUB_SHA": step.commits[0], "INPUT_OPERATION": "converge"})
		j.result.Commits.Source = step.commits
		j.run(report.Run{Operation: "converge", Environment: "dev", Result: step.result, Units: []report.UnitResult{{Unit: "a", Outcome: report.Applied}}}, nil)
		got := make([]string, 4)
		for n := range got {
			_, outcome, _ := strings.Cut(server.Comments(n + 1)[0].Body, " Deployment to `dev`")
			_, run, _ := strings.Cut(outcome, "/runs/")
			got[n], _, _ = strings.Cut(run, ")")
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Fatalf("run %d (-want +got):\n%s%s", 10+i, diff, &j.log)
		}
	}
}

func TestCancelledDeploymentNoLongerAsksForTheMerge(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.AddIssue(forgetest.Issue{Number: 7, State: "closed", Head: "topic", Base: "main", HeadFullName: forgetest.Repository, Merged: "m7"})
	newPullRequestJob(t, server, "dev", 1, nil).run(planOf("dev", "a"), nil)
	newPullRequestJob(t, server, "prod", 1, nil).run(planOf("prod", "a"), nil)
	push := func(run int, commit string) pullRequestJob {
		return newPullRequestJob(t, server, "dev", run, map[string]string{"GITHUB_EVENT_NAME": "push", "GITHUB_REF": "refs/heads/main",
			"GITHUB_SHA": commit, "INPUT_OPERATION": "converge"})
	}

	j := push(10, "m7")
	ctx, cancel := context.WithCancel(t.Context())
	j.before = cancel
	j.runIn(ctx, report.Run{}, context.Canceled)
	if got := strings.Join(j.bodies(), "\n"); !strings.Contains(got, "the deployment to `dev` was cancelled") || strings.Contains(got, "Merge to deploy") {
		t.Fatalf("want the cancellation in place of the advice, got:\n%s\n%s", got, &j.log)
	}

	j = push(11, "later")
	j.result.Commits.Source = []string{"later", "m7"}
	j.run(report.Run{Operation: "converge", Environment: "dev", Result: report.RunClean, Units: []report.UnitResult{{Unit: "a", Outcome: report.Applied}}}, nil)
	if got := strings.Join(j.bodies(), "\n"); !strings.Contains(got, "Deployment to `dev` succeeded") || strings.Contains(got, "cancelled") {
		t.Errorf("want the outcome of the next deployment, got:\n%s\n%s", got, &j.log)
	}
}

// The job of prod does not start after dev has failed, so the job of dev removes the advice from prod's comment.
func TestLaterStageNoLongerAsksForTheMerge(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.AddIssue(forgetest.Issue{Number: 7, State: "closed", Head: "topic", Base: "main", HeadFullName: forgetest.Repository, Merged: "m7"})
	newPullRequestJob(t, server, "dev", 1, nil).run(planOf("dev", "a"), nil)
	newPullRequestJob(t, server, "prod", 1, nil).run(planOf("prod", "a"), nil)
	newPullRequestJob(t, server, "idle", 1, nil).run(unaffected("idle"), nil)
	newPullRequestJob(t, server, "other", 1, map[string]string{"INPUT_WORKING-DIRECTORY": "project"}).run(planOf("other", "a"), nil)
	const planned, merged = "📝 Plan for `prod`: 1 Unit changes", "⏳ Merged; no deployment to `prod` has reported here yet"
	for i, step := range []struct {
		app, environment, commit string
		result                   report.Result
		want                     string // the headline of prod
	}{
		{"deploy[bot]", "dev", "m7", report.RunFailed, planned}, // the job of prod might not trust this editor
		{"", "dev", "m7", report.RunFailed, merged},
		{"", "dev", "fix", report.RunClean, merged},
		{"", "prod", "fix", report.RunClean, "✅ Deployment to `prod` succeeded: 1 Unit ran without changes"},
	} {
		server.App = step.app
		j := newPullRequestJob(t, server, step.environment, 10+i, map[string]string{"GITHUB_EVENT_NAME": "push", "GITHUB_REF": "refs/heads/main",
			"GITHUB_SHA": step.commit, "INPUT_OPERATION": "converge"})
		j.result.Commits.Source = []string{step.commit, "m7"}
		j.run(report.Run{Operation: "converge", Environment: step.environment, Result: step.result,
			Units: []report.UnitResult{{Unit: "a", Outcome: report.Applied}}}, nil)

		for environment, want := range map[string]string{"prod": step.want, "idle": "✅ Plan for `idle`: no changes", "other": "📝 Plan for `other`: 1 Unit changes"} {
			bodies := j.bodies()
			body := bodies[slices.IndexFunc(bodies, func(body string) bool { return strings.Contains(body, "&key="+environment+"+") })]
			asksForMerge := strings.Contains(body, "Merge to deploy")
			if strings.Split(body, "\n")[1] != "### "+want || asksForMerge != strings.HasPrefix(want, "📝") {
				t.Fatalf("run %d: want the headline %q, and advice only below an open plan, got:\n%s\n%s", 10+i, want, body, &j.log)
			}
		}
	}
}
