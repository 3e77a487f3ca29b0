package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// merge runs check-candidate on the proposal of a run and merges it.
func (s *site) merge(out operation.Outcome) {
	s.t.Helper()
	p := out.Publication
	gittest.Run(s.t, s.clone, "fetch", "--quiet", "origin", p.CandidateRef)
	gittest.Run(s.t, s.clone, "checkout", "--quiet", p.Revision)
	if err := s.engine().CheckCandidate(s.t.Context(), changegate.CandidateCheck{Head: p.Revision, Base: out.Run.DesiredRevision}); err != nil {
		s.t.Fatal(err)
	}
	gittest.Run(s.t, s.clone, "push", "--quiet", "origin", "HEAD:"+p.TargetRef)
	gittest.Run(s.t, s.clone, "checkout", "--quiet", "-")
}

func TestHotfixReleasesOnlyTheSelectedUnit(t *testing.T) {
	t.Parallel()
	for _, gated := range []bool{false, true} {
		s := newSite(t)
		s.converge(report.RunClean)
		s.unit("net", "unreleased")
		s.unit("app", "hotfix, after: "+outputOf("net"))
		hotfix := func(r *converge.Request) { r.Units, r.WithoutDependencies = []string{"app"}, true }
		if gated {
			s.gate()
			s.merge(s.converge(report.RunWaiting, hotfix))
		}
		s.converge(report.RunClean, hotfix)
		s.converge(report.RunWaiting, func(r *converge.Request) { r.Authored = false }) // web has the old output of app
		s.wantLive("hotfix", "app")
		s.wantLive("first", "net", "web")
	}
}

func TestHotfixInsideAStack(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.stack(".", "one", "one")
	s.converge(report.RunClean)
	s.gate()
	s.stack(".", "unreleased", "hotfix")
	hotfix := func(r *converge.Request) { r.Units = []string{"shop/api"} }
	s.merge(s.converge(report.RunWaiting, hotfix))
	s.converge(report.RunClean, func(r *converge.Request) { r.Authored = false })
	s.wantLive("hotfix", "shop/api")
	s.wantLive("one", "shop/db")
}

func TestGatedPlanOfOneUnitOfASharedTemplate(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	stack := func(name, parameters string) {
		s.file("stacks/"+name+".yaml",
			"{apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: "+name+"}, spec: {template: shop, parameters: {"+parameters+"}}}")
	}
	plan := func() {
		t.Helper()
		s.push()
		out, err := s.engine().Plan(t.Context(), plan.Request{ApplyRequest: s.request("HEAD"), Units: []string{"shop/api"}, Static: true})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]string{"shop/api"}, report.Named(out.Run, report.Planned)); diff != "" {
			t.Errorf("planned (-want +got):\n%s", diff)
		}
		if strings.Contains(fmt.Sprint(out.Run.Problems), "other/api") {
			t.Errorf("want the other Stack to be left out, got %v", out.Run.Problems)
		}
	}
	s.stack(".", "one", "one")
	stack("other", "")
	s.converge(report.RunClean)
	s.gate()
	s.stack(".", "one", "two")
	plan()

	// The desired document of the other Stack lacks a new parameter.
	s.stack(".", "one", "{fromParameter: {name: size}}", "{name: size, type: string}")
	stack("shop", "size: large")
	stack("other", "size: small")
	plan()
}

func TestGatedShardsNeedOneReviewPerLevel(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.unit("idle", "one")
	s.converge(report.RunClean)
	s.gate()
	s.unit("net", "two")
	s.unit("lone", "two")
	s.stack(".", "two", outputOf("db"))
	s.push()
	for round, want := range []struct{ shards, proposals int }{{2, 1}, {3, 1}, {4, 1}, {4, 0}} {
		shards, err := s.engine().Shards(t.Context(), s.request("HEAD"), 4)
		if err != nil {
			t.Fatal(err)
		}
		var proposals []operation.Outcome
		for _, units := range shards {
			out, err := s.engine().Converge(t.Context(), converge.Request{ApplyRequest: s.request("HEAD"), Units: units})
			if err != nil {
				t.Fatal(err)
			}
			if out.Publication.CandidateRef != "" {
				proposals = append(proposals, out)
			}
		}
		if len(shards) != want.shards || len(proposals) != want.proposals {
			t.Fatalf("round %d: want %+v, got the shards %v and %d proposals", round, want, shards, len(proposals))
		}
		for _, out := range proposals {
			s.merge(out)
		}
	}
	s.wantLive("two", "net", "app", "web", "lone", "shop/db", "shop/api")
}

func TestPlansStayShardedBehindAGate(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.gate()
	s.stack(".", "one", "one")
	s.push()
	r := s.request("HEAD")
	r.Dry = true
	shards, err := s.engine().Shards(t.Context(), r, 4)
	if diff := cmp.Diff([][]string{{"app", "net", "web"}, {"shop/api", "shop/db"}}, shards); err != nil || diff != "" {
		t.Fatalf("%v; shards (-want +got):\n%s", err, diff)
	}
}
