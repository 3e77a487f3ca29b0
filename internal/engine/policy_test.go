package engine

import (
	"context"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The CLI passes no review options. The policy alone records the plan, and finds it on the remote's forge.
func TestPolicyFindsReviewsOnTheForge(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s, server := newSite(t), forgetest.New(t)
	s.converge(report.RunClean)
	s.file("environment.yaml", "{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: dev}, spec: {policy: {reviewedPlan: require}}}")
	s.unit("web", "reviewed")
	s.converge(report.RunFailed)
	s.wantLive("first", "web")

	plan, err := s.open(t, stubDriver{}, "").Plan(t.Context(), plan.Request{ApplyRequest: s.request("HEAD")})
	check(err)
	server.AddIssue(forgetest.Issue{Number: 1, State: "closed", Head: "topic", HeadSHA: "head", Base: "main", Merged: plan.Run.SourceRevision})
	open := func() (*forge.Repository, error) {
		return forge.Open(forge.Options{APIURL: server.URL, Repository: forgetest.Repository})
	}
	job := notify.Notifier{Open: open, Environment: "dev", Directory: ".", RunID: 1, Pause: func(context.Context, time.Duration) error { return nil }}
	comment, err := job.BeginPlan(t.Context(), notify.PullRequest{Number: 1, Head: "head"})
	check(err)
	check(comment.Attach(plan.Record, &plan.Run))
	_, err = comment.Finish(t.Context(), plan.Run)
	check(err)

	e := s.engine()
	e.changes.OpenForge = func(string, string) (publish.Forge, error) { return open() }
	check(e.Enforce(t.Context(), "dev", planreview.Policy{}))
	_, err = e.Converge(t.Context(), converge.Request{ApplyRequest: s.request("HEAD")})
	check(err)
	s.wantLive("reviewed", "web")
}
