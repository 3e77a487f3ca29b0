package notify_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A tracker has changes of the service app that are live in dev, and have one state in prod.
type tracker struct {
	changes report.Changes
	// explained counts the changes that were rendered.
	explained int
}

func (t *tracker) Changes() report.Changes { return t.changes }

func (t *tracker) Explain(_ context.Context, c report.Change) report.Change {
	t.explained++
	return c
}

func inProd(pulls int, state report.ChangeState) *tracker {
	t := &tracker{changes: report.Changes{Branch: "main", Environments: []string{"dev", "prod"}}}
	for number := pulls; number > 0; number-- {
		t.changes.Commits = append(t.changes.Commits, report.Change{Commit: mergeOf(number), Places: []report.Place{
			{Service: "app", Environment: "dev", State: report.ChangeLive}, {Service: "app", Environment: "prod", State: state}}})
	}
	return t
}

// mergedPulls returns a forge with merged pull requests that have a plan of dev.
func mergedPulls(t *testing.T, count int) *forgetest.Server {
	t.Helper()
	server := forgetest.New(t)
	for number := 1; number <= count; number++ {
		server.AddIssue(mergedPullRequest(number))
		postPlan(t, job(server, 1), number, "app=planned")
	}
	return server
}

// refresh runs the update of a new job, and returns its requests.
func refresh(t *testing.T, server *forgetest.Server, states *tracker) []string {
	t.Helper()
	before := len(server.Requests())
	_, err := job(server, 2).NewRefresh().Update(t.Context(), states)
	mustSucceed(t, err)
	return server.Requests()[before:]
}

func countSaying(server *forgetest.Server, pulls int, text string) (count int) {
	for number := 1; number <= pulls; number++ {
		count += strings.Count(commentsOn(server, number), text)
	}
	return count
}

const liveInBoth = "Live in `dev` and `prod`"

func TestRequestsOfALargeRelease(t *testing.T) {
	t.Parallel()
	server := mergedPulls(t, 50)
	if created := refresh(t, server, inProd(50, report.ChangeWaiting)); len(created) > 110 {
		t.Errorf("want at most 110 requests for new comments, got %d", len(created))
	}
	if edited := refresh(t, server, inProd(50, report.ChangeLive)); len(edited) > 55 || countSaying(server, 50, liveInBoth) != 50 {
		t.Errorf("want 50 edits with at most 55 requests, got %d with %d", countSaying(server, 50, liveInBoth), len(edited))
	}
	same := inProd(50, report.ChangeLive)
	if requests := refresh(t, server, same); len(requests) > 3 || same.explained > 0 {
		t.Errorf("want only the list of comments and no dry run, got %d and %v", same.explained, requests)
	}
}

func TestNextJobContinuesTheUpdate(t *testing.T) {
	t.Parallel()
	server := mergedPulls(t, 70)
	for _, want := range []int{60, 70} {
		refresh(t, server, inProd(70, report.ChangeLive))
		if got := countSaying(server, 70, liveInBoth); got != want {
			t.Errorf("want %d comments, got %d", want, got)
		}
	}
}

func TestPullRequestWithoutOurCommentGetsNone(t *testing.T) {
	t.Parallel()
	server := mergedPulls(t, 1)
	server.AddIssue(mergedPullRequest(2))
	server.AddComment(forgetest.Comment{Number: 2, Author: "mallory", Body: server.Comments(1)[0].Body})
	refresh(t, server, inProd(2, report.ChangeLive))
	if own, other := len(server.Comments(1)), len(server.Comments(2)); own != 2 || other != 1 {
		t.Errorf("want 2 comments and 1, got %d and %d", own, other)
	}
}

func TestEnvironmentsReplaceTheIndexAndItsCopies(t *testing.T) {
	t.Parallel()
	server := mergedPulls(t, 1)
	prod := job(server, 1)
	prod.Environment = "prod"
	postPlan(t, prod, 1, "app=planned")
	refresh(t, server, inProd(1, report.ChangeLive))
	server.AddComment(server.Comments(1)[2])
	refresh(t, server, inProd(1, report.ChangeLive))
	postPlan(t, job(server, 3), 1, "app=planned web=planned")
	if all := server.Comments(1); len(all) != 3 || !strings.Contains(all[2].Body, liveInBoth) {
		t.Errorf("want two plans and the states, got %+v", all)
	}
}

func TestRefusedWriteLeavesTheOtherPullRequests(t *testing.T) {
	t.Parallel()
	server := mergedPulls(t, 2)
	forbid(server, http.MethodPost, "/2/comments")
	_, err := job(server, 2).NewRefresh().Update(t.Context(), inProd(2, report.ChangeLive))
	wantError(t, "give the job pull-requests: write", err)
	wantText(t, liveInBoth, commentsOn(server, 1))
}

// The forge lists the comment of a newer job, although the write of this one has replaced it.
func TestRepeatedUpdateDistrustsAListFromBeforeItsWrite(t *testing.T) {
	t.Parallel()
	server := mergedPulls(t, 1)
	refresh(t, server, inProd(1, report.ChangeLive))
	newer := server.Comments(1)[1]
	slow := job(server, 3).NewRefresh()
	for _, state := range []report.ChangeState{report.ChangeWaiting, report.ChangeLive} {
		_, err := slow.Update(t.Context(), inProd(1, state))
		mustSucceed(t, err)
		server.Answer("issues/comments", fmt.Sprintf(`[{"id": %d, "body": %q, "issue_url": "/1", "user": {"login": %q, "type": "Bot"}}]`,
			newer.ID, newer.Body, newer.Author))
	}
	wantText(t, liveInBoth, commentsOn(server, 1))
}

func TestEnvironmentsKeepAReasonAsText(t *testing.T) {
	t.Parallel()
	server, states := mergedPulls(t, 1), inProd(1, report.ChangeRolledBack)
	states.changes.Commits[0].Places[1].By, states.changes.Commits[0].Places[1].Reason = "a|b", "@all | <!-- gitopsctr:plan -->\n# x"
	refresh(t, server, states)
	lines := strings.Split(server.Comments(1)[1].Body, "\n")
	row := lines[slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "| prod") })]
	if bars := strings.Count(row, "|") - strings.Count(row, `\|`); bars != 3 || strings.Contains(row, "@all") || strings.Contains(row, "<!--") {
		t.Errorf("want one cell of plain text, got %s", row)
	}
}
