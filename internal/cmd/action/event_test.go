package action

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestNumberOfAPullRequest(t *testing.T) {
	t.Parallel()
	for want, values := range map[int][]any{7: {7.0, "7"}, 0: {nil, "seven", true}} {
		for _, value := range values {
			if got := numberOf(value); got != want {
				t.Errorf("numberOf(%#v) = %d, want %d", value, got, want)
			}
		}
	}
}

// A step runs its explicit operation or the event's default, or logs why it is skipped.
func TestEvents(t *testing.T) {
	t.Parallel()
	const (
		repository = `"repository": {"full_name": "acme/shop", "default_branch": "main"}`
		zeros      = "0000000000000000000000000000000000000000"
	)
	pull := func(state string) string {
		return fmt.Sprintf(`{"pull_request": {"number": 7, "state": %q, "merged": false, "merge_commit_sha": "m", "head": {"ref": "topic", "sha": "h", "repo": {"full_name": "acme/shop"}},
			"base": {"ref": "main", "repo": {"full_name": "acme/shop"}}}, %s}`, state, repository)
	}
	push := func(more string) string { return "{" + more + repository + "}" }
	for name, tc := range map[string]struct {
		event, ref, payload string
		inputs              string   // space-separated NAME=VALUE pairs
		want                []string // operations
		says                string   // why there are none
		code                int
	}{
		"push":                              {"push", "refs/heads/main", push(""), "", []string{"converge"}, "", params.ExitOK},
		"push, payload without repository":  {"push", "refs/heads/topic", "{}", "", []string{"converge"}, "", params.ExitOK},
		"push to another branch":            {"push", "refs/heads/topic", push(""), "", nil, "the push was to topic, and environments follow main; if this one follows topic, set source-branch to it", params.ExitOK},
		"push to the branch that is named":  {"push", "refs/heads/topic", push(""), "SOURCE-BRANCH=topic", []string{"converge"}, "", params.ExitOK},
		"push to main when another is":      {"push", "refs/heads/main", push(""), "SOURCE-BRANCH=refs/heads/live", nil, "environments follow live", params.ExitOK},
		"converge by name on any branch":    {"push", "refs/heads/topic", push(""), "OPERATION=converge", []string{"converge"}, "", params.ExitOK},
		"push of a tag":                     {"push", "refs/tags/v1", push(""), "", nil, "refs/tags/v1 is not a branch", params.ExitOK},
		"converge by name on a tag":         {"push", "refs/tags/v1", push(""), "OPERATION=converge", []string{"converge"}, "", params.ExitOK},
		"push that deletes":                 {"push", "refs/heads/main", push(`"deleted": true, `), "", nil, "the push deleted refs/heads/main", params.ExitOK},
		"push that deletes, Gitea":          {"push", "refs/heads/main", push(`"after": "` + zeros + `", `), "", nil, "the push deleted refs/heads/main", params.ExitOK},
		"converge by name after a deletion": {"push", "refs/heads/old", push(`"deleted": true, `), "OPERATION=converge", nil, "no documents to apply", params.ExitOK},
		"verify by name after a deletion":   {"push", "refs/heads/old", push(`"deleted": true, `), "OPERATION=verify", []string{"verify"}, "", params.ExitOK},
		"dispatch":                          {"workflow_dispatch", "refs/heads/topic", push(""), "", []string{"converge"}, "", params.ExitOK},
		"schedule":                          {"schedule", "refs/heads/main", push(""), "", []string{"converge", "verify"}, "", params.ExitOK},
		"schedule, no payload":              {"schedule", "refs/heads/main", "null", "", []string{"converge", "verify"}, "", params.ExitOK},
		"pull request":                      {"pull_request", "refs/pull/7/merge", pull("open"), "", []string{"plan"}, "", params.ExitOK},
		"pull request, target":              {"pull_request_target", "refs/heads/main", pull("open"), "", []string{"plan"}, "", params.ExitOK},
		"review":                            {"pull_request_review", "refs/pull/7/merge", pull("open"), "", []string{"plan"}, "", params.ExitOK},
		"closed pull request":               {"pull_request", "refs/pull/7/merge", pull("closed"), "", nil, "pull request #7 is closed, so there is nothing to plan", params.ExitOK},
		"plan by name of a closed one":      {"pull_request", "refs/pull/7/merge", pull("closed"), "OPERATION=plan", nil, "is closed", params.ExitOK},
		"converge by name of a closed one":  {"pull_request_target", "refs/heads/main", pull("closed"), "OPERATION=converge", []string{"converge"}, "", params.ExitOK},
		"comment on a closed one":           {"issue_comment", "refs/heads/main", `{"issue": {"number": "7", "state": "closed", "pull_request": {}}}`, "OPERATION=plan", nil, "pull request #7 is closed", params.ExitOK},
		"merge queue":                       {"merge_group", "refs/heads/gh-readonly-queue/main/pr-7", `{"merge_group": {"head_sha": "abc"}}`, "", []string{"plan"}, "", params.ExitOK},
		"comment":                           {"issue_comment", "refs/heads/main", `{"issue": {"number": 7}}`, "", nil, `the event "issue_comment" has no default operation; set it, for example to plan`, params.ExitUsage},
		"another workflow":                  {"workflow_run", "refs/heads/main", `{"workflow_run": {}}`, "", nil, "comment posts the plan that the other run left", params.ExitUsage},
		"release":                           {"release", "refs/tags/v1", `{}`, "", nil, "applies the documents of the release's commit", params.ExitUsage},
		"a new event":                       {"brand_new", "refs/heads/main", `{}`, "", nil, `the event "brand_new" has no default operation; set it`, params.ExitUsage},
		"no event":                          {"", "", `{}`, "", nil, "start the step in a workflow", params.ExitUsage},
		"an input is wrong all the same":    {"push", "refs/heads/topic", push(""), "DRY=yes", nil, `"yes"`, params.ExitUsage},
		"so is a value, though idle":        {"push", "refs/heads/topic", push(""), "MAX-STEPS=many", nil, "max-steps", params.ExitUsage},
		"and an input of another operation": {"push", "refs/heads/topic", push(""), "FAIL-ON=unplanned", nil, "which the operation converge does not use", params.ExitUsage},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			event := filepath.Join(t.TempDir(), "event.json")
			if err := os.WriteFile(event, []byte(tc.payload), 0o600); err != nil {
				t.Fatal(err)
			}
			env := map[string]string{"GITHUB_EVENT_NAME": tc.event, "GITHUB_EVENT_PATH": event, "GITHUB_REF": tc.ref, "GITHUB_SHA": "abc", "GITHUB_REPOSITORY": "acme/shop", "INPUT_ENVIRONMENT": "dev"}
			for input := range strings.FieldsSeq(tc.inputs) {
				key, value, _ := strings.Cut(input, "=")
				env["INPUT_"+key] = value
			}
			j := newJob(t, env)
			code := j.run(answer{run: report.Run{Operation: "converge", Result: report.RunClean}}, answer{run: report.Run{Operation: "verify", Result: report.RunClean}})
			var got []string
			for _, req := range j.requests {
				got = append(got, string(req.Operation))
			}
			if diff := cmp.Diff(tc.want, got); diff != "" || code != tc.code {
				t.Errorf("exit code %d, want %d; operations (-want +got):\n%s\n%s", code, tc.code, diff, &j.log)
			}
			if !strings.Contains(j.log.String(), tc.says) {
				t.Errorf("the log does not say %q:\n%s", tc.says, &j.log)
			}
			outputs, err := readFileCommands(read(t, j.output))
			if err != nil || outputs["result"] == "" || outputs["reconciled"] != "false" {
				t.Errorf("outputs %v, %v: want a result, and reconciled false", outputs, err)
			}
		})
	}
}
