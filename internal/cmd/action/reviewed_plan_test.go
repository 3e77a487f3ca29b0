package action

import (
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestInvalidReviewInputs(t *testing.T) {
	for name, value := range map[string]string{"reviewed-plan": "required", "approve": "true", "reviewed": "missing.json"} {
		given := map[string]string{"environment": "dev", name: value}
		_, err := Parse(func(input string) string { return given[input] }, Event{Name: "workflow_dispatch"}, t.TempDir())
		if refused, ok := errors.AsType[*params.InputError](err); !ok || refused.Input != name {
			t.Errorf("%s: %s: want an error about this input, got %v", name, value, err)
		}
	}
}

func TestPlanFailsIfItsRequiredRecordIsLost(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		status  int // of the attempts to comment
		prepare func(j *pullRequestJob)
		code    int
		log     string
	}{
		"stored":           {},
		"no permission":    {status: 403, code: params.ExitFailed, log: "pull-requests: write"},
		"rate limit":       {status: 429, code: params.ExitFailed, log: "will not count as reviewed"},
		"merged meanwhile": {code: params.ExitFailed, log: "merged before", prepare: func(j *pullRequestJob) { j.server.Answer("pulls/7", `{"merged": true}`) }},
		"warn":             {status: 403, prepare: func(j *pullRequestJob) { j.result.RecordRequired = false }},
		"no changes":       {status: 403, prepare: func(j *pullRequestJob) { clear(j.result.Record.Units) }},
		"in a file":        {status: 403, prepare: func(j *pullRequestJob) { j.env["INPUT_PLAN-OUT"] = filepath.Join(t.TempDir(), "plan.json") }},
		"comments are off": {log: "will not count as reviewed", prepare: func(j *pullRequestJob) { j.env["INPUT_COMMENT-MODE"] = "off" }},
		"a newer run":      {prepare: func(j *pullRequestJob) { newPullRequestJob(t, j.server, "dev", 11, nil).run(planOf("dev", "a"), nil) }},
		"a fork": {status: 403, prepare: func(j *pullRequestJob) {
			event := j.env["GITHUB_EVENT_PATH"]
			gittest.Write(t, event, strings.Replace(read(t, event), "acme", "other", 1))
		}},
	} {
		j := newPullRequestJob(t, forgetest.New(t), "dev", 10, nil)
		j.server.AddIssue(forgetest.Issue{Number: 7, State: "open", Head: "feature"})
		j.server.Fail(forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: c.status,
			Header: map[int]map[string]string{429: {"Retry-After": "3600"}}[c.status]})
		j.result.Record, j.result.RecordRequired = changeset.NewRecord("dev"), true
		j.result.Record.Units["a"] = changeset.Unit{Changes: []changeset.Change{{Address: "a", Action: changeset.Create}}}
		if c.prepare != nil {
			c.prepare(&j)
		}
		code := j.run(planOf("dev", "a"), nil)
		outputs, err := readFileCommands(read(t, j.output))
		if err != nil || code != c.code || (outputs["result"] == "failed") != (code == params.ExitFailed) || !strings.Contains(j.log.String(), c.log) {
			t.Errorf("%s: want exit code %d and %q, got %d, result %s, %v:\n%s", name, c.code, c.log, code, outputs["result"], err, &j.log)
		}
	}
}
