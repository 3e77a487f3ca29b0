package action

import (
	"net/http"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

// A forge error never fails the step, and the next run leaves one correct comment.
func TestFaultyForge(t *testing.T) {
	t.Parallel()
	limited := map[string]string{"Retry-After": "7"}
	for name, tc := range map[string]struct {
		failure forgetest.Failure
		times   int
		posted  bool   // by this run
		says    string // in its log
	}{
		"a list fails once":                {forgetest.Failure{Method: http.MethodGet, Path: "/comments", Status: 502}, 1, true, ""},
		"lists fail":                       {forgetest.Failure{Method: http.MethodGet, Path: "/comments", Status: 502, Message: "Bad Gateway"}, 100, false, "the plan is not on pull request #7: list the comments of #7: Bad Gateway (HTTP 502)"},
		"a creation fails once":            {forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: 500}, 1, true, ""},
		"a creation is done, and not said": {forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: 504, Done: true}, 1, true, ""},
		"creations fail":                   {forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: 500, Message: "Oops"}, 100, false, "comment on #7: Oops (HTTP 500)"},
		"a rate limit":                     {forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: 429, Header: limited}, 2, true, ""},
		"a rate limit of an hour":          {forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: 429, Message: "slow down", Header: map[string]string{"Retry-After": "3600"}}, 100, false, "the forge asks to wait 1h0m0s: slow down"},
		"a token that may not write":       {forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: 403, Message: "Resource not accessible by integration"}, 1, false, "give the job pull-requests: write"},
		"a locked conversation":            {forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: 403, Message: "Unable to create comment because issue is locked."}, 1, false, "issue is locked"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			for range tc.times {
				server.Fail(tc.failure)
			}
			j := newPullRequestJob(t, server, "dev", 10, nil)
			if code := j.run(planOf("dev", "a"), nil); code != params.ExitOK {
				t.Errorf("exit code %d, want 0", code)
			}
			if posted := len(j.bodies()) == 1 && strings.Contains(j.bodies()[0], "`a`"); posted != tc.posted || !strings.Contains(j.log.String(), tc.says) {
				t.Errorf("posted %t, want %t and %q in the log:\n%s", posted, tc.posted, tc.says, &j.log)
			}
			server.Heal()
			next := newPullRequestJob(t, server, "dev", 11, nil)
			next.run(planOf("dev", "b"), nil)
			if bodies := next.bodies(); len(bodies) != 1 || !strings.Contains(bodies[0], "`b`") || strings.Contains(bodies[0], "`a`") {
				t.Errorf("the next run: want one comment with the plan b, got %q\n%s", bodies, &next.log)
			}
		})
	}
}
