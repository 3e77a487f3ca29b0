package notify_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestWhichPlansArePosted(t *testing.T) {
	t.Parallel()
	advanced := pullRequest(1)
	advanced.HeadSHA = headOf(2)
	for name, test := range map[string]struct {
		pull                  forgetest.Issue
		onlyChanges, recorded bool
		// earlierRun, if set, has posted a plan that changes the Unit old. The plan under test is of run 5.
		earlierRun   int64
		units        string
		comment, err string
	}{
		"no changes":                           {pull: pullRequest(1), units: "app=unchanged", comment: "no changes"},
		"no changes, with OnlyChanges":         {pull: pullRequest(1), onlyChanges: true, units: "app=unchanged"},
		"no changes any more":                  {pull: pullRequest(1), onlyChanges: true, earlierRun: 4, units: "app=unchanged", comment: "no changes"},
		"changes, with OnlyChanges":            {pull: pullRequest(1), onlyChanges: true, units: "app=planned", comment: "`app`"},
		"a failure, with OnlyChanges":          {pull: pullRequest(1), onlyChanges: true, comment: "failed"},
		"an older head, with OnlyChanges":      {pull: advanced, onlyChanges: true, units: "app=planned"},
		"after the plan of a newer run":        {pull: pullRequest(1), earlierRun: 6, units: "app=planned", comment: "`old`"},
		"after the merge":                      {pull: mergedPullRequest(1), units: "app=planned", comment: "`app`"},
		"a record before the merge":            {pull: pullRequest(1), recorded: true, units: "app=planned", comment: "gitopsctr:record"},
		"a record after the merge":             {pull: mergedPullRequest(1), recorded: true, units: "app=planned", err: "was merged before"},
		"a record for an unknown pull request": {pull: pullRequest(2), recorded: true, units: "app=planned", err: "404"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			server.AddIssue(test.pull)
			if test.pull.Merged != "" { // forgetest leaves this field out
				server.Answer("pulls/1", `{"state": "closed", "merged": true}`)
			}
			if test.earlierRun != 0 {
				postPlan(t, job(server, test.earlierRun), 1, "old=planned")
			}
			n, run := job(server, 5), runOf("plan", test.units)
			n.OnlyChanges = test.onlyChanges
			comment := beginPlan(t, n, 1)
			if test.recorded {
				mustSucceed(t, comment.Attach(changeset.NewRecord("dev"), &run))
			}
			_, err := comment.Finish(t.Context(), run)
			wantError(t, test.err, err)
			wantText(t, test.comment, commentsOn(server, 1))
		})
	}
}

func TestCancelledPlanMarksTheEarlierOneAsOutdated(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.AddIssue(pullRequest(1))
	postPlan(t, job(server, 1), 1, "old=planned")
	comment := beginPlan(t, job(server, 2), 1)
	comment.Event(report.UnitStarted{Unit: "app"})
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := comment.Finish(cancelled, runOf("plan", "app=planned"))
	mustSucceed(t, err)
	wantText(t, "**Outdated.**", commentsOn(server, 1))
	wantText(t, "`old`", commentsOn(server, 1))
}

func TestUntrustedPlanGoesOnlyToThePullRequestOfItsCommit(t *testing.T) {
	t.Parallel()
	for head, want := range map[string]string{headOf(1): "`app`", headOf(2): ""} {
		server := forgetest.New(t)
		server.AddIssue(pullRequest(1))
		_, err := job(server, 1).PostUntrustedPlan(t.Context(), "acme", "topic", head, runOf("plan", "app=planned"))
		mustSucceed(t, err)
		wantText(t, want, commentsOn(server, 0)+commentsOn(server, 1))
	}
}

func TestTokenThatMayNotComment(t *testing.T) {
	t.Parallel()
	for name, post := range map[string]func(*testing.T, notify.Notifier) error{
		"a plan": func(t *testing.T, n notify.Notifier) error {
			_, err := beginPlan(t, n, 1).Finish(t.Context(), runOf("plan", "app=planned"))
			return err
		},
		"an outcome": func(t *testing.T, n notify.Notifier) error {
			_, err := n.PostOutcome(t.Context(), notify.Deployment{Run: runOf("converge", "app=applied"), Merged: forge.Merge{Number: 1}})
			return err
		},
		"a preview": func(t *testing.T, n notify.Notifier) error {
			return n.PostPreview(t.Context(), previewAt("https://shop.test"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			server.AddIssue(pullRequest(1))
			forbid(server, http.MethodPost, "/comments")
			if err := post(t, job(server, 1)); !errors.Is(err, notify.ErrMayNotComment) {
				t.Errorf("want ErrMayNotComment, got %v", err)
			}
			mustSucceed(t, post(t, job(server, 2)))
		})
	}
}

func previewAt(urls ...string) notify.Preview {
	preview := notify.Preview{PullRequest: 1, Head: headOf(1), Partition: "pr-1", Run: runOf("converge", "app=applied")}
	for _, url := range urls {
		preview.Endpoints = append(preview.Endpoints, report.Endpoint{Unit: "app", Name: "url", URL: url})
	}
	return preview
}

func TestPreviewCommentListsTheCurrentURLs(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.AddIssue(pullRequest(1))
	forbid(server, http.MethodGet, "/comments")
	for range 2 { // without URLs, neither a refusal nor an empty thread leads to a comment
		mustSucceed(t, job(server, 1).PostPreview(t.Context(), previewAt()))
		wantText(t, "", commentsOn(server, 1))
	}

	mustSucceed(t, job(server, 3).PostPreview(t.Context(), previewAt("https://new.test")))
	mustSucceed(t, job(server, 2).PostPreview(t.Context(), previewAt("https://late.test")))
	wantText(t, "https://new.test", commentsOn(server, 1))

	mustSucceed(t, job(server, 4).PostPreview(t.Context(), previewAt()))
	if got := commentsOn(server, 1); got == "" || strings.Contains(got, "new.test") {
		t.Errorf("want a comment without the dead link, got %q", got)
	}
}

func TestReviewedPlansTrustOnlyKnownAccounts(t *testing.T) {
	t.Parallel()
	planned := forgetest.New(t)
	planned.AddIssue(pullRequest(1))
	comment, run := beginPlan(t, job(planned, 1), 1), runOf("plan", "app=planned")
	mustSucceed(t, comment.Attach(changeset.NewRecord("dev"), &run))
	_, err := comment.Finish(t.Context(), run)
	mustSucceed(t, err)

	for name, test := range map[string]struct {
		author  string
		editors []string
		problem string
	}{
		"the job's token":       {author: "github-actions[bot]"},
		"the configured author": {author: "planner", editors: []string{"planner"}},
		"another author":        {author: "visitor", problem: "no plan comment by a trusted author"},
		"another editor":        {author: "planner", editors: []string{"visitor"}, problem: "edited by visitor"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			server.AddIssue(mergedPullRequest(1))
			server.AddComment(forgetest.Comment{Number: 1, Body: commentsOn(planned, 1), Author: test.author, Editors: test.editors})
			pull, err := job(server, 2).ReviewedPlans("planner").Merged(t.Context(), mergeOf(1), "main")
			mustSucceed(t, err)
			problem := pull.Problem
			if pull.Record != nil {
				problem = pull.Verify(t.Context())
			}
			wantError(t, test.problem, problem)
		})
	}
}
