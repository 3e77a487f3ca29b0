package action

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

var onlyChanges = map[string]string{"INPUT_COMMENT-MODE": "changes"}

// unaffected is the plan of an environment that a pull request does not change.
func unaffected(environment string) report.Run {
	return report.Run{Operation: "plan", Environment: environment, Result: report.RunPlanned,
		Units:    []report.UnitResult{{Unit: "a", Kind: "Terraform", Outcome: report.Unchanged}},
		Problems: []report.Problem{{Severity: report.Warning, Message: "a warning about the whole Project"}}}
}

// A job's token has 1,000 requests per hour, for all workflows of the repository.
func TestRequestsOfAFurtherPush(t *testing.T) {
	t.Parallel()
	for mode, want := range map[string]struct{ requests, comments int }{"update": {60, 11}, "changes": {30, 1}} {
		server := forgetest.New(t)
		before := 0
		for push := 1; push <= 2; push++ {
			server.Answer("pulls/7", fmt.Sprintf(`{"head": {"sha": "%040d"}}`, push))
			before = len(server.Requests())
			for i := range 10 {
				environment := fmt.Sprint("env", i)
				j := newPullRequestJob(t, server, environment, push, map[string]string{"INPUT_COMMENT-MODE": mode})
				j.result.Record = changeset.NewRecord(environment)
				run := unaffected(environment)
				if i == 0 {
					run, j.events = planOf(environment, fmt.Sprint("push", push)), driverStarts
				}
				if code := j.run(run, nil); code != params.ExitOK {
					t.Fatalf("%s: exit code %d:\n%s", mode, code, &j.log)
				}
			}
		}
		requests, comments := server.Requests()[before:], server.Comments(7)
		t.Logf("%s: %d requests", mode, len(requests))
		if len(requests) > want.requests {
			t.Errorf("%s: want at most %d requests, got %d:\n%s", mode, want.requests, len(requests), strings.Join(requests, "\n"))
		}
		if len(comments) != want.comments || !strings.Contains(comments[0].Body, "`push2`") {
			t.Errorf("%s: want %d comments, the first with the new plan, got %+v", mode, want.comments, comments)
		}
		for _, c := range comments {
			if strings.HasPrefix(c.Body, "<!-- gitopsctr:plan ") && !strings.Contains(c.Body, "&run=2&") || strings.Contains(c.Body, "⏳") {
				t.Errorf("%s: a comment is outdated:\n%s", mode, c.Body)
			}
		}
	}
}

func TestOnlyChangesAddAComment(t *testing.T) {
	t.Parallel()
	removed := unaffected("dev")
	removed.Units[0].DeleteWith = &remedy.Remedy{Operation: remedy.Delete}
	promoted := func(u report.UnitResult) report.Run {
		run := unaffected("dev")
		u.Unit, u.Outcome = "a", report.Planned
		run.NextPromotion = []report.UnitResult{u}
		return run
	}
	for name, c := range map[string]struct {
		run  report.Run
		err  error
		want int
	}{
		"no changes":                     {run: unaffected("dev")},
		"no Units":                       {run: report.Run{Operation: "plan", Environment: "dev", Result: report.RunPlanned}},
		"changes":                        {run: planOf("dev", "a"), want: 1},
		"a removed Unit":                 {run: removed, want: 1},
		"a script in the next promotion": {run: promoted(report.UnitResult{Forecast: &report.Forecast{Diff: "+ revision: " + strings.Repeat("a", 40)}})},
		"a plan of the next promotion": {run: promoted(report.UnitResult{Forecast: &report.Forecast{}, TaskResult: report.TaskResult{PlanText: "+ a",
			Changes: driver.Changes{Create: 1}}}), want: 1},
		"a held promotion": {run: promoted(report.UnitResult{Forecast: &report.Forecast{Held: true}}), want: 1},
		"a late failure":   {run: unaffected("dev"), err: fmt.Errorf("a guard refuses it"), want: 1},
	} {
		j := newPullRequestJob(t, forgetest.New(t), "dev", 10, onlyChanges)
		j.server.AddIssue(forgetest.Issue{Number: 7, State: "open", Head: "feature", HeadSHA: fmt.Sprintf("%040d", 10)})
		j.run(c.run, c.err)
		if got := j.bodies(); len(got) != c.want || !strings.Contains(read(t, j.summary), "dev") {
			t.Errorf("%s: want %d comments and a summary, got %q\n%s", name, c.want, got, &j.log)
		}
	}
}

func TestRevertedChangeLeavesNoPlan(t *testing.T) {
	t.Parallel()
	for name, order := range map[string][]int{"in order": {10, 11}, "the older run finishes last": {11, 10}} {
		server := forgetest.New(t)
		plans := map[int]report.Run{10: planOf("dev", "reverted"), 11: unaffected("dev")}
		head := 0
		for _, run := range order {
			head = max(head, run)
			server.Answer("pulls/7", fmt.Sprintf(`{"head": {"sha": "%040d"}}`, head))
			newPullRequestJob(t, server, "dev", run, onlyChanges).run(plans[run], nil)
		}
		comments := server.Comments(7)
		if want := map[int]int{10: 1, 11: 0}[order[0]]; len(comments) != want || want > 0 && strings.Contains(comments[0].Body, "reverted") {
			t.Errorf("%s: want %d comments without the reverted plan, got %+v", name, want, comments)
		}
	}
}
