package model

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A reviewedWorld deploys the Unit net from pull requests on a simulated GitHub.
type reviewedWorld struct {
	*world
	github    *forgetest.Server
	files     []*changeset.Record // if set, they replace the pull requests
	approvals []string
	// environment is the one whose plans are reviewed.
	environment string
}

func newReviewedWorld(t *testing.T) *reviewedWorld {
	t.Parallel()
	w := &reviewedWorld{world: newWorld(t, settings{}, versions{"net": "v1"}), github: forgetest.New(t), environment: "dev"}
	w.must(w.deploy())
	return w
}

func (w *reviewedWorld) notifier() notify.Notifier {
	return notify.Notifier{Environment: w.environment, RunID: w.seconds.Add(1), Pause: func(context.Context, time.Duration) error { return nil },
		Open: sync.OnceValues(func() (*forge.Repository, error) {
			return forge.Open(forge.Options{APIURL: w.github.URL, Repository: forgetest.Repository})
		})}
}

func (w *reviewedWorld) required(n notify.Notifier, c command) command {
	return func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		policy := planreview.Policy{Mode: planreview.Require, SourceBranch: "main", Files: w.files, Approvals: w.approvals, PullRequests: n.ReviewedPlans("")}
		if err := e.Enforce(ctx, w.environment, policy); err != nil {
			return operation.Outcome{}, err
		}
		return c(ctx, e)
	}
}

// propose merges a pull request with a new version, and returns its plan.
func (w *reviewedWorld) propose(version string) operation.Outcome {
	w.release("net", version)
	plan := w.must(w.required(w.notifier(), call((*engine.Engine).Plan, plan.Request{ApplyRequest: w.documents()})))
	w.merged(plan.Run, plan.Record, 0)
	return plan
}

// merged makes the head of main the merge of a pull request with a plan and other comments.
func (w *reviewedWorld) merged(run report.Run, record *changeset.Record, chatter int) {
	number := len(w.github.Issues()) + 1
	w.github.AddIssue(forgetest.Issue{Number: number, State: "closed", Head: "topic", HeadSHA: "head", Base: "main", Merged: w.remote.Branches()["main"]})
	comment, err := w.notifier().BeginPlan(w.t.Context(), notify.PullRequest{Number: number, Head: "head"})
	w.check(err)
	w.check(comment.Attach(record, &run))
	_, err = comment.Finish(w.t.Context(), run)
	w.check(err)
	for range chatter {
		w.github.AddComment(forgetest.Comment{Number: number, Author: "user", Body: "LGTM"})
	}
}

// mergeUnrelated merges pull requests that change no Unit.
func (w *reviewedWorld) mergeUnrelated(count int, record *changeset.Record, chatter int) {
	for range count {
		w.push("main", gitstate.Edit{Path: "README.md", Content: fmt.Append(nil, w.now())})
		w.merged(report.Run{Environment: "dev", Result: report.RunPlanned}, record, chatter)
	}
	w.checkOut("main")
}

// deliver converges and posts the outcome. It checks the live version, the Unit's error and the number of requests.
func (w *reviewedWorld) deliver(f fault, version, problem string) {
	w.t.Helper()
	n, before, head := w.notifier(), len(w.github.Requests()), w.remote.Branches()["main"]
	j := w.start(w.required(n, w.deploy()), f)
	commits, err := w.git.History.FirstParents(w.t.Context(), head, 30)
	w.check(err)
	_, err = n.PostOutcome(w.t.Context(), notify.Deployment{Run: j.outcome.Run, Commit: head, Branch: "main", Pushed: true, Recent: notify.RecentCommits{Source: commits},
		Reverted: func() ([]string, error) { return nil, nil }})
	w.check(err)
	live, got := w.cloud.values()["dev/net"][1], j.outcome.Run.Units[0].Err
	if live != version+"()" || (got == "") != (problem == "") || !strings.Contains(got, problem) {
		w.t.Fatalf("want %s and the error %q, got %s and %q", version, problem, live, got)
	}
	requests := len(w.github.Requests()) - before
	if w.t.Logf("%d requests", requests); requests > 30 {
		w.t.Errorf("want at most 30 requests, got %d", requests)
	}
}

// wantComment checks and returns the comment of the first pull request.
func (w *reviewedWorld) wantComment(parts ...string) string {
	w.t.Helper()
	body := w.github.Comments(1)[0].Body
	for _, part := range parts {
		if !strings.Contains(body, part) {
			w.t.Errorf("want %q in:\n%s", part, body)
		}
	}
	return body
}

func TestReviewOutcomeNamesBlocksAndApprovers(t *testing.T) {
	w := newReviewedWorld(t)
	w.propose("v2")
	w.release("net", "v3")
	w.deliver(fault{}, "v1", "unreviewed value")
	body := w.wantComment("`dev` is blocked: `net`", "the plan has changes that were not reviewed", "`approve` set to `net:")
	w.approvals = regexp.MustCompile(`net:[0-9a-f]{16}`).FindAllString(body, 1)
	w.deliver(fault{event: fail, at: "first"}, "v1", toolOutput)
	w.wantComment("`dev` failed: `net`", "`net` was approved by `operator`")
	w.deliver(fault{}, "v3", "")
	w.wantComment("Deployment to `dev` succeeded", "`net` was approved by `operator`")
}

func TestReviewIsFoundBeforeItIsIndexed(t *testing.T) {
	w := newReviewedWorld(t)
	w.github.Unindexed = true
	w.propose("v2")
	w.deliver(fault{}, "v2", "")
	w.wantComment("Deployment to `dev` succeeded")
}

func TestReviewSurvivesOnlyTheEditsOfOurApp(t *testing.T) {
	w := newReviewedWorld(t)
	for i, c := range []struct{ first, problem string }{{"deploy[bot]", ""}, {"other[bot]", "edited by other[bot]"}} {
		w.github.App = ""
		w.propose(fmt.Sprint("v", i+2))
		w.github.App = c.first
		w.deliver(fault{event: fail, at: "plan"}, fmt.Sprint("v", i+1), toolOutput)
		w.github.App = "deploy[bot]"
		w.deliver(fault{}, "v2", c.problem)
	}
}

func TestReviewFarBackIsFoundWithinTheQuota(t *testing.T) {
	w := newReviewedWorld(t)
	w.propose("v2")
	w.mergeUnrelated(60, changeset.NewRecord("dev"), 9)
	w.deliver(fault{}, "v2", "")
}

func TestReviewSearchOfADirectPushStaysWithinTheQuota(t *testing.T) {
	w := newReviewedWorld(t)
	w.mergeUnrelated(60, w.propose("v2").Record, 30) // each shows the pending change
	w.release("net", "v3")
	w.deliver(fault{}, "v1", "unreviewed value")
}

func TestReviewCoversDeferredWork(t *testing.T) {
	for source, used := range map[string]string{"pull request": "No plan reviewed since", "file": "stale"} {
		t.Run(source, func(t *testing.T) {
			w := newReviewedWorld(t)
			if plan := w.propose("v2"); source == "file" {
				w.files = append(w.files, plan.Record)
			}
			for _, w.deferred = range []string{"pruning", "more pruning", ""} {
				w.deliver(fault{}, "v2", "")
			}
			if state := w.status("dev")["net"].State; state != report.Clean {
				t.Errorf("want a clean Unit, got %s", state)
			}
			w.release("net", "v3")
			w.deliver(fault{}, "v2", used)
		})
	}
}
