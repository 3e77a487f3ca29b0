package forge_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

// Version 2026-03-10 drops merge_commit_sha, by which the reviewed plan of a commit is found. An upgrade of go-github may change
// its default.
func TestRequestsNameTheAPIVersion(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	sent := map[string]string{} // the API version of each request
	recorder := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sent[r.Method+" "+r.URL.Path] = r.Header.Get("X-GitHub-Api-Version")
		server.ServeHTTP(w, r)
	}))
	t.Cleanup(recorder.Close)
	server.AddIssue(forgetest.Issue{Number: 7, State: "closed", Head: "topic", Base: "main", HeadFullName: forgetest.Repository, Merged: "abc"})
	r, err := forge.Open(forge.Options{APIURL: recorder.URL, Repository: forgetest.Repository, Token: "token"})
	if err != nil {
		t.Fatal(err)
	}
	if merge, err := r.Merges.Find(t.Context(), "abc", "main"); err != nil || merge.Number != 7 {
		t.Fatalf("want pull request 7, got %+v, %v", merge, err)
	}
	if _, err := r.PullRequest(t.Context(), 7); err != nil {
		t.Fatal(err)
	}
	if _, err := r.CreateComment(t.Context(), 7, "text"); err != nil {
		t.Fatal(err)
	}
	recorder.Close() // it waits for the handlers
	if len(sent) < 3 {
		t.Errorf("want at least three requests, got %v", sent)
	}
	for request, version := range sent {
		if version != "2022-11-28" {
			t.Errorf("%s: want the version 2022-11-28, got %q", request, version)
		}
	}
}
