package forge_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

func TestUnindexedMergesMustBeIntoTheBranch(t *testing.T) {
	t.Parallel()
	s := forgetest.New(t)
	s.Answer("pulls", `[null, {"number": 1, "merge_commit_sha": "rejected", "base": {"ref": "main"}},
		{"number": 2, "merge_commit_sha": "elsewhere", "merged_at": "2024-01-02T03:04:05Z", "base": {"ref": "other"}},
		{"number": 3, "merge_commit_sha": "merged", "merged_at": "2024-01-02T03:04:05Z", "base": {"ref": "main"}}]`)
	r, _ := open(t, s.URL)
	for commit, want := range map[string]int{"rejected": 0, "elsewhere": 0, "direct": 0, "merged": 3} {
		if got, err := r.Merges.Find(t.Context(), commit, "main"); got.Number != want || err != nil {
			t.Errorf("%s: want #%d, got #%d: %v", commit, want, got.Number, err)
		}
	}
}

func TestUnknownCommitMergesNoPullRequest(t *testing.T) {
	t.Parallel()
	s := forgetest.New(t)
	s.Fail(forgetest.Failure{Method: http.MethodGet, Path: "/local/pulls", Status: http.StatusUnprocessableEntity, Message: "No commit found"})
	r, _ := open(t, s.URL)
	if got, err := r.Merges.Find(t.Context(), "local", "main"); got.Number != 0 || err != nil {
		t.Errorf("want no pull request, got #%d: %v", got.Number, err)
	}
}

func TestMergesOnGiteaHaveNoLimit(t *testing.T) {
	t.Parallel()
	s := forgetest.New(t)
	s.Fail(forgetest.Failure{Method: http.MethodGet, Path: "/pulls", Status: http.StatusNotFound},
		forgetest.Failure{Method: http.MethodPost, Path: "/graphql", Status: http.StatusMethodNotAllowed})
	s.Answer("commits/9/pull", `{"number": 1, "merged_at": "2024-01-02T03:04:05Z", "base": {"ref": "main"}}`)
	r, _ := open(t, s.URL)
	for i := range 10 {
		if got, err := r.Merges.Find(t.Context(), fmt.Sprint(i), "main"); (got.Number == 1) != (i == 9) || err != nil {
			t.Errorf("commit %d: got #%d: %v", i, got.Number, err)
		}
	}
	if got, err := r.Account(t.Context()); got != "" || err != nil {
		t.Errorf("want no account without GraphQL, got %q: %v", got, err)
	}
}
