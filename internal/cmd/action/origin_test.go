package action

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/sethvargo/go-githubactions"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
)

// Trust depends on the commit's repository and ref, never on the event's name alone.
func TestOrigin(t *testing.T) {
	t.Parallel()
	const abc = "abc"
	pull := func(head, ref string) string {
		return `{"pull_request":{"number":7,"merged":false,"merge_commit_sha":"m","head":{"sha":"h","ref":"` + ref + `","repo":{"full_name":"` + head + `"}},"base":{"repo":{"full_name":"a/b"}}}}`
	}
	run := func(head, event, branch string) string {
		return `{"workflow_run":{"id":1,"event":"` + event + `","head_branch":"` + branch + `","head_sha":"h","head_repository":{"full_name":"` + head + `"},"repository":{"full_name":"a/b"}},"repository":{"full_name":"a/b"}}`
	}
	tests := []struct {
		name, event, ref, payload string
		untrusted                 string // part of the reason; "" for trusted code
		fork                      bool
		commits                   []string
	}{
		{"push to a branch", "push", "refs/heads/main", `{}`, "", false, []string{abc}},
		{"push of a tag", "push", "refs/tags/v1", `{}`, "", false, []string{abc}},
		{"push to a ref for review", "push", "refs/for/main/topic", `{}`, "refs/for/main/topic, which is neither", false, nil},
		{"push of a pull request's ref", "push", "refs/pull/7/head", `{}`, "refs/pull/7/head", false, nil},
		{"dispatch", "workflow_dispatch", "refs/heads/main", `{}`, "", false, []string{abc}},
		{"schedule without payload", "schedule", "", `null`, "", false, []string{abc}},
		{"own branch", "pull_request", "refs/pull/7/merge", pull("a/b", "feature"), "", false, []string{abc, "h", "m"}},
		{"own branch in other letters", "pull_request", "", pull("A/b", "feature"), "", false, []string{abc, "h", "m"}},
		{"review of an own branch", "pull_request_review", "", pull("a/b", "feature"), "", false, []string{abc, "h", "m"}},
		{"fork", "pull_request", "", pull("x/b", "feature"), "another repository, x/b", true, nil},
		{"fork, target", "pull_request_target", "", pull("x/b", "feature"), "another repository", true, nil},
		{"review of a fork", "pull_request_review", "", pull("x/b", "main"), "another repository", true, nil},
		{"pushed for review", "pull_request", "", pull("a/b", "refs/pull/7/head"), "not a branch of this repository", true, nil},
		{"pushed for review, target", "pull_request_target", "", pull("a/b", "refs/for/main/topic"), "not a branch", true, nil},
		{"spelt otherwise", "pull_request", "", pull("a/b", "/Refs/pull/7/head"), "not a branch", true, nil},
		{"no label", "pull_request", "", `{"pull_request":{"head":{"label":"","ref":"topic","repo":{"full_name":"a/b"}},"base":{"repo":{"full_name":"a/b"}}}}`, "not a branch", true, nil},
		{"no ref", "pull_request", "", pull("a/b", ""), "not a branch", true, nil},
		{"deleted fork", "pull_request", "", `{"pull_request":{"head":{"ref":"x","repo":null},"base":{"repo":{"full_name":"a/b"}}}}`, "is gone", true, nil},
		{"merged fork", "pull_request", "", `{"pull_request":{"merged":true,"merge_commit_sha":"m","head":{"repo":{"full_name":"x/b"}},"base":{"repo":{"full_name":"a/b"}}}}`, "", false, []string{abc, "m"}},
		{"no payload", "pull_request", "", `null`, "does not say which repository", false, nil},
		{"strange payload", "pull_request", "", `{"pull_request":[1]}`, "does not say", false, nil},
		{"merge group", "merge_group", "refs/heads/gh-readonly-queue/main/pr-7-abc", `{"merge_group":{"head_sha":"abc"}}`, "a merge group may contain", false, nil},
		{"comment on a pull request", "issue_comment", "refs/heads/main", `{"issue":{"number":7,"pull_request":{}}}`, "issue_comment does not say", false, nil},
		{"repository dispatch", "repository_dispatch", "refs/heads/main", `{}`, "repository_dispatch does not say", false, nil},
		{"deployment", "deployment_status", "refs/heads/main", `{}`, "deployment_status does not say", false, nil},
		{"unknown event", "brand_new", "refs/heads/main", `{}`, "brand_new does not say", false, nil},
		{"no event", "", "refs/heads/main", `{}`, "GITHUB_EVENT_NAME is not set", false, nil},
		{"after a push", "workflow_run", "refs/heads/main", run("a/b", "push", "main"), "", false, []string{abc, "h"}},
		{"after a fork's pull request", "workflow_run", "refs/heads/main", run("x/b", "pull_request", "main"), "another repository, x/b", true, nil},
		{"after a fork's own push", "workflow_run", "refs/heads/main", run("x/b", "push", "main"), "another repository", true, nil},
		{"after a pull request", "workflow_run", "refs/heads/main", run("a/b", "pull_request", "feature"), "was for the event pull_request", false, nil},
		{"after a pull request made for review", "workflow_run", "refs/heads/main", run("a/b", "pull_request", "refs/pull/7/head"), "pull_request", false, nil},
		{"after nothing known", "workflow_run", "refs/heads/main", `{}`, "does not say which repository", false, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "event.json")
			if err := os.WriteFile(path, []byte(tt.payload), 0o600); err != nil {
				t.Fatal(err)
			}
			env := map[string]string{"GITHUB_EVENT_NAME": tt.event, "GITHUB_REF": tt.ref, "GITHUB_SHA": abc, "GITHUB_EVENT_PATH": path, "GITHUB_REPOSITORY": "a/b"}
			event, err := readEvent(githubactions.New(githubactions.WithGetenv(func(name string) string { return env[name] })))
			if err != nil {
				t.Fatal(err)
			}
			got := event.Origin()
			if (tt.untrusted == "") != (got.Untrusted == nil) || got.Untrusted != nil && !strings.Contains(got.Untrusted.Reason, tt.untrusted) || got.Fork != tt.fork {
				t.Errorf("origin = %+v, want untrusted because %q, fork %v", got, tt.untrusted, tt.fork)
			}
			if diff := cmp.Diff(tt.commits, got.Commits); diff != "" {
				t.Errorf("trusted commits (-want +got):\n%s", diff)
			}
		})
	}
}

// Every operation that could run or publish untrusted code is refused.
func TestUnknownSourcesAreUntrusted(t *testing.T) {
	t.Parallel()
	for _, event := range []string{"issue_comment", "repository_dispatch", "merge_group", "workflow_run", "brand_new", ""} {
		for _, op := range params.Operations {
			inputs := map[string]string{"operation": string(op), "environment": "dev", "unit": "u", "from-environment": "a", "to-environment": "b",
				"rollback-revision": "r", "reason": "r", "plan-json": "p", "name": "n", "uid": "u", "id": "1"}
			for _, in := range unusedBy(op, inputs) {
				delete(inputs, in)
			}
			if op == params.Apply || op == params.Promote {
				inputs["files"] = "f"
			}
			about := Event{Name: event, SHA: "abc", Run: WorkflowRun{HeadSHA: "r"}, Candidate: changegate.CandidateCheck{Head: "h", Base: "b"}}
			job, err := parse(inputs, about)
			switch {
			case op == params.Plan && (err != nil || job.Requests[0].Untrusted == nil):
				t.Errorf("%s on %q: error %v, want a static plan", op, event, err)
			case op == params.Prepare || op == params.Comment || op == params.Plan || op == params.CheckCandidate || op == params.Status || op == params.Get || op == params.Validate:
			case err == nil:
				t.Errorf("%s on %q is not refused", op, event)
			case !strings.Contains(err.Error(), "allow-unknown-source"):
				t.Errorf("%s on %q: %v does not say what would allow it", op, event, err)
			}
			inputs["allow-unknown-source"] = "true"
			if job, err = parse(inputs, about); err != nil || job.Requests[0].Untrusted != nil || job.Requests[0].TrustedCommits != nil {
				t.Errorf("%s on %q with allow-unknown-source: %v, %+v", op, event, err, job.Requests)
			}
		}
	}
}

// unusedBy are the inputs of a set that an operation does not use.
func unusedBy(op params.Operation, set map[string]string) []string {
	var out []string
	for name := range set {
		if !params.Named(name).InputOf(op) {
			out = append(out, name)
		}
	}
	return out
}
