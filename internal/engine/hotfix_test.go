package engine

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// merge runs check-candidate on the proposal of a run and merges it.
func (s *site) merge(out Outcome) {
	s.t.Helper()
	p := out.Publication
	gittest.Run(s.t, s.clone, "fetch", "--quiet", "origin", p.CandidateRef)
	gittest.Run(s.t, s.clone, "checkout", "--quiet", p.Revision)
	if err := s.engine().CheckCandidate(s.t.Context(), CandidateCheck{Head: p.Revision, Base: out.Run.DesiredRevision}); err != nil {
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
		hotfix := func(r *ConvergeRequest) { r.Units, r.WithoutDependencies = []string{"app"}, true }
		if gated {
			s.gate()
			s.merge(s.converge(report.RunWaiting, hotfix))
		}
		s.converge(report.RunClean, hotfix)
		s.converge(report.RunClean, func(r *ConvergeRequest) { r.Authored = false })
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
	s.push()
	out, err := s.engine().Converge(t.Context(), ConvergeRequest{ApplyRequest: s.request("HEAD"), Units: []string{"shop/api"}})
	if err == nil || !strings.Contains(err.Error(), "also changes shop/db") || out.Publication.Revision != "" {
		t.Errorf("want a refusal that names shop/db, got %v and %+v", err, out.Publication)
	}
}

func TestShardsConvergeBehindAGate(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.gate()
	s.stack(".", "one", "one")
	s.push()
	shards, err := s.engine().Shards(t.Context(), s.request("HEAD"), 4)
	if diff := cmp.Diff([][]string{{"app", "net", "web"}, {"shop/api", "shop/db"}}, shards); err != nil || diff != "" {
		t.Fatalf("%v; shards (-want +got):\n%s", err, diff)
	}
	merges := 0
	for range 4 {
		for _, units := range shards {
			out, err := s.engine().Converge(t.Context(), ConvergeRequest{ApplyRequest: s.request("HEAD"), Units: units})
			if err != nil {
				t.Fatal(err)
			}
			if out.Publication.CandidateRef != "" {
				s.merge(out)
				merges++
			}
		}
	}
	if merges != 4 {
		t.Errorf("want one pull request for each of three levels and one for the Stack, got %d", merges)
	}
	s.wantLive("first", "net", "app", "web")
	s.wantLive("one", "shop/db", "shop/api")
}
