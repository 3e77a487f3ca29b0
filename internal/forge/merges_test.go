package forge_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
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

func TestMergesOfAStack(t *testing.T) {
	t.Parallel()
	type pull struct{ base, commit, stackBase string }
	for name, test := range map[string]struct {
		// pulls are numbered from the bottom.
		pulls []pull
		want  map[string]int
	}{
		"each keeps its base":        {[]pull{{"main", "a", "main"}, {"one", "b", "main"}}, map[string]int{"a": 1, "b": 2}},
		"their bases have changed":   {[]pull{{"main", "a", "main"}, {"main", "b", "main"}}, map[string]int{"a": 1, "b": 2}},
		"they share a merge commit":  {[]pull{{"main", "a", "main"}, {"one", "a", "main"}, {"two", "a", "main"}}, map[string]int{"a": 3}},
		"a stack for another branch": {[]pull{{"live", "a", "live"}, {"main", "b", "live"}}, map[string]int{"a": 0, "b": 0}},
	} {
		// The server finds the pull requests of a commit only if isIndexed is set, and filters its list by their own base.
		for _, isIndexed := range []bool{true, false} {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				var found []string
				for i, p := range test.pulls {
					base := r.URL.Query().Get("base")
					isListed := !strings.Contains(r.URL.Path, "/commits/") && (base == "" || base == p.base)
					if isListed || (isIndexed && strings.Contains(r.URL.Path, "/commits/"+p.commit+"/")) {
						found = append(found, fmt.Sprintf(`{"number": %d, "merge_commit_sha": %q, "merged_at": "2024-01-02T03:04:05Z",
							"base": {"ref": %q}, "stack": {"position": %[1]d, "base": {"ref": %[4]q}}}`, i+1, p.commit, p.base, p.stackBase))
					}
				}
				_, _ = fmt.Fprintf(w, "[%s]", strings.Join(found, ","))
			}))
			t.Cleanup(server.Close)
			r, _ := open(t, server.URL)
			for commit, want := range test.want {
				if got, err := r.Merges.Find(t.Context(), commit, "main"); got.Number != want || err != nil {
					t.Errorf("%s, indexed %t: want #%d for %s, got #%d: %v", name, isIndexed, want, commit, got.Number, err)
				}
			}
		}
	}
}

func TestOpenPullRequestOfAStackHasItsBase(t *testing.T) {
	t.Parallel()
	s := forgetest.New(t)
	s.Answer("pulls/2", `{"number": 2, "base": {"ref": "lower"}, "stack": {"base": {"ref": "main"}}}`)
	r, _ := open(t, s.URL)
	if got, err := r.PullRequest(t.Context(), 2); got.BaseRef != "main" || err != nil {
		t.Errorf("want the base main, got %q: %v", got.BaseRef, err)
	}
}
