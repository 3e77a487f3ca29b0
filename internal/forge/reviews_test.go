package forge_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

// Each forge's merge requirements are reported without unnecessary requests.
func TestReviews(t *testing.T) {
	t.Parallel()
	const (
		user  = `{"login": "ada"}`
		clean = `{"mergeable_state": "clean"}`
		gitea = `"mergeable": true`
		free  = `{"name": "desired", "required_approvals": 0, "enable_status_check": false, "status_check_contexts": []}`
	)
	for name, tc := range map[string]struct {
		pull     string // fields of the pull request in the list
		answers  map[string]string
		want     forge.Review
		requests int
	}{
		"a draft": {`"draft": true`, nil, forge.Review{Draft: true}, 1},
		"who is asked": {
			`"requested_reviewers": [{"login": "bob"}, {"login": "ada"}], "requested_teams": [{"name": "Platform"}]`, map[string]string{"pulls/7/reviews": `[]`},
			forge.Review{Reviewers: []string{"ada", "bob"}, Teams: []string{"Platform"}}, 2,
		},
		"who asked for changes, and took it back": {
			`"draft": false`, map[string]string{"pulls/7/reviews": `[{"user": {"login": "ada"}, "state": "CHANGES_REQUESTED"}, {"user": {"login": "bob"}, "state": "CHANGES_REQUESTED"},
				{"user": {"login": "ada"}, "state": "APPROVED"}, {"user": {"login": "bob"}, "state": "COMMENTED"}, {"user": {"login": "cy"}, "state": "DISMISSED"}]`},
			forge.Review{Objectors: []string{"bob"}}, 2,
		},
		"asked again": {
			`"requested_reviewers": [` + user + `]`, map[string]string{"pulls/7/reviews": `[{"user": ` + user + `, "state": "CHANGES_REQUESTED"}]`},
			forge.Review{Reviewers: []string{"ada"}}, 2,
		},
		"the merge": {
			`"draft": false`, map[string]string{"pulls/7/reviews": `[{"user": ` + user + `, "state": "APPROVED"}]`, "pulls/7": clean}, forge.Review{}, 3,
		},
		"checks": {
			`"draft": false`, map[string]string{
				"pulls/7/reviews": `[]`, "pulls/7": `{"mergeable_state": "blocked"}`, "commits/abc/status": `{"statuses": [{"context": "ci/old", "state": "error"}]}`,
				"commits/abc/check-runs": `{"check_runs": [{"name": "build", "status": "completed", "conclusion": "failure"}, {"name": "lint", "status": "completed", "conclusion": "success"},
					{"name": "test", "status": "in_progress"}]}`,
			},
			forge.Review{Failing: []string{"build", "ci/old"}, Running: []string{"test"}}, 5,
		},
		"checks that the token may not read":  {`"draft": false`, map[string]string{"pulls/7/reviews": `[]`, "pulls/7": `{"mergeable_state": "blocked"}`}, forge.Review{Blocked: true}, 5},
		"reviews that the token may not read": {`"draft": false`, nil, forge.Review{Unknown: true}, 2},
		"names that would speak to the terminal": {
			`"requested_reviewers": [{"login": "a\u001b[2Jd\na\u202e"}]`, map[string]string{"pulls/7/reviews": `[]`}, forge.Review{Reviewers: []string{"a[2Jda"}}, 2,
		},
		"Gitea: who is asked, who has approved": {
			gitea + `, "requested_reviewers": [` + user + `, {"login": "bob"}]`, map[string]string{"branches/desired": free,
				"pulls/7/reviews": `[{"user": ` + user + `, "team": null, "state": "APPROVED", "official": true}, {"user": {"login": "bob"}, "state": "REQUEST_REVIEW"},
					{"user": null, "team": {"name": "ops"}, "state": "REQUEST_REVIEW"}, {"user": {"login": "cy"}, "state": "REQUEST_CHANGES"}, {"user": {"login": "di"}, "state": "REQUEST_CHANGES", "dismissed": true}]`},
			forge.Review{Objectors: []string{"cy"}, Reviewers: []string{"bob"}, Teams: []string{"ops"}}, 3,
		},
		"Gitea: what the branch requires": {
			gitea, map[string]string{"branches/desired": `{"required_approvals": 2, "enable_status_check": true, "status_check_contexts": ["ci / *", "scan"]}`,
				"pulls/7/reviews":    `[{"user": ` + user + `, "state": "APPROVED", "official": true}, {"user": {"login": "guest"}, "state": "APPROVED", "official": false}]`,
				"commits/abc/status": `{"statuses": [{"context": "ci / build", "status": "failure"}, {"context": "ci / lint", "status": "success"}, {"context": "other", "status": "failure"}]}`},
			forge.Review{Approvals: 1, Failing: []string{"ci / build"}, Running: []string{"scan"}}, 4,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := forgetest.New(t)
			repo := `"repo": {"full_name": "` + forgetest.Repository + `"}`
			s.Answer("pulls", fmt.Sprintf(`[{"number": 6, "head": {"ref": "candidate", "repo": {"full_name": "stranger/shop"}}, "base": {"ref": "desired", %[1]s}},
				{"number": 7, "html_url": "https://forge.test/7", %[2]s, "head": {"ref": "candidate", "sha": "abc", %[1]s}, "base": {"ref": "desired", %[1]s}}]`, repo, tc.pull))
			for path, answer := range tc.answers {
				s.Answer(path, answer)
			}
			r, _ := open(t, s.URL)
			got, err := r.Reviews(t.Context(), "desired", []string{"candidate", "without"})
			tc.want.URL = "https://forge.test/7"
			if diff := cmp.Diff(map[string]forge.Review{"candidate": tc.want}, got); diff != "" || err != nil {
				t.Errorf("(-want +got):\n%s%v", diff, err)
			}
			if n := len(s.Requests()); n != tc.requests {
				t.Errorf("want %d requests, got %d:\n%s", tc.requests, n, strings.Join(s.Requests(), "\n"))
			}
		})
	}
}

func TestReviewsOfAForgeThatRefuses(t *testing.T) {
	t.Parallel()
	s := forgetest.New(t)
	s.Fail(forgetest.Failure{Method: http.MethodGet, Path: "/pulls", Status: 403, Message: "Resource not accessible by integration"})
	r, _ := open(t, s.URL)
	got, err := r.Reviews(t.Context(), "desired", []string{"candidate"})
	if want := "list pull requests: Resource not accessible by integration (HTTP 403)"; got != nil || err == nil || err.Error() != want {
		t.Errorf("want %q, got %v, %v", want, got, err)
	}
}
