//go:build gitea && unix

package gitea

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
)

// TestWorkflowAccess lets act evaluate the workflow for github.com, and lists the jobs that start with their GitHub environment,
// secrets and write permissions. act offers every secret to every job, so the workflow alone must withhold them.
func TestWorkflowAccess(t *testing.T) {
	hosttest.Full(t)
	t.Parallel()
	const (
		ours, fork     = `{"pull_request": {"head": {"repo": {"full_name": "acme/shop"}}}}`, `{"pull_request": {"head": {"repo": {"full_name": "other/shop"}}}}`
		comments       = "[issues pull-requests]"
		route          = "route in  with [] may write []"
		dev            = "deploy-dev in dev with [DEV_KEY SHARED] may write [contents packages pull-requests]"
		staging        = "deploy-staging in staging with [SHARED] may write [contents pull-requests]"
		production     = "deploy-production in production with [PRODUCTION_KEY SHARED] may write [contents pull-requests]"
		passesAfterDev = `needs: deploy-dev, steps: [{run: 'echo test >> "$RECORD"'}]`
		promotion      = "plan-promotion in production-plan with [PRODUCTION_KEY SHARED] may write []"
	)
	checks := func(what string, secrets ...string) (lines []string) {
		for i, name := range []string{"dev", "production", "staging"} {
			lines = append(lines, fmt.Sprintf("check in %s-plan with [%s] may write %s: %s", name, secrets[i], comments, what))
		}
		return lines
	}
	own, none := []string{"DEV_KEY SHARED", "PRODUCTION_KEY SHARED", "SHARED"}, []string{"", "", ""}
	manual := func(operation string) string {
		return `{"inputs": {"operation": "` + operation + `", "environment": "production"}}`
	}
	all := map[string]string{"route": "1", "deploy-dev": "2", "deploy-staging": "3"}
	for name, c := range map[string]struct {
		event, payload, actor string
		// next is the output of each job's gitopsctr step, or "fail".
		next map[string]string
		// tested is the job that needs a test of the team. test has the further keys of that job, which fails by default.
		tested, test string
		want         []string
	}{
		"a pull request": {event: "pull_request", payload: ours, want: checks("plan", own...)},
		"a fork":         {event: "pull_request", payload: fork, want: checks("plan", none...)},
		"a merge queue":  {event: "merge_group", want: checks("plan", none...)},
		// These would come from Dependabot's own secrets, which are empty unless the team sets them.
		"Dependabot":                {event: "pull_request", payload: ours, actor: "dependabot[bot]", want: checks("plan of documents", own...)},
		"a push":                    {event: "push", next: all, want: []string{dev, production, staging, route}},
		"a push without work":       {event: "push", want: []string{route}},
		"a push for production":     {event: "push", next: map[string]string{"route": "3"}, want: []string{production, route}},
		"a stage that leaves work":  {event: "push", next: map[string]string{"route": "1", "deploy-staging": "3"}, want: []string{dev, route}},
		"a failed test":             {event: "push", next: all, tested: "deploy-dev", want: []string{route}},
		"a test of a skipped stage": {event: "push", next: map[string]string{"route": "3"}, tested: "deploy-staging", want: []string{route}},
		"a test that follows a skipped stage": {event: "push", next: map[string]string{"route": "3"}, tested: "deploy-staging", test: passesAfterDev,
			want: []string{production, route, "test"}},
		"a test of the last stage with work": {event: "push", next: map[string]string{"route": "1"}, tested: "deploy-staging", test: passesAfterDev,
			want: []string{dev, route, "test"}},
		"a test that its own condition skips": {event: "push", next: map[string]string{"route": "3"}, tested: "deploy-staging",
			test: passesAfterDev + ", if: github.event_name == 'schedule'", want: []string{route}},
		"a promotion after a test": {event: "workflow_dispatch", payload: manual("promote"), next: map[string]string{"plan-promotion": "3"},
			tested: "deploy-production", test: passesAfterDev, want: []string{production, promotion, route, "test"}},
		"a promotion after a failed test": {event: "workflow_dispatch", payload: manual("promote"), next: map[string]string{"plan-promotion": "3"},
			tested: "deploy-dev", want: []string{promotion, route}},
		"a converge after a failed test": {event: "workflow_dispatch", payload: manual("converge"), next: map[string]string{"route": "3"},
			tested: "deploy-dev", want: []string{route}},
		"a hold after a failed test": {event: "workflow_dispatch", payload: manual("hold"), next: map[string]string{"route": "3"},
			tested: "deploy-dev", want: []string{production, route}},
		"a recovery after a failed test of the first job": {event: "workflow_dispatch", payload: manual("recover"), next: map[string]string{"route": "1"},
			tested: "route", want: []string{dev, route}},
		"a rollback waits for no test between stages": {event: "workflow_dispatch", payload: manual("rollback"), next: map[string]string{"route": "3"},
			tested: "deploy-staging", test: passesAfterDev, want: []string{production, route}},
		"a schedule with a failure": {event: "schedule", next: map[string]string{"route": "1", "deploy-dev": "fail"},
			want: append(checks("verify", own...), dev, route)},
		"a rollback": {event: "workflow_dispatch", payload: manual("rollback"), next: map[string]string{"route": "3"}, want: []string{production, route}},
		"a promotion": {event: "workflow_dispatch", payload: manual("promote"), next: map[string]string{"plan-promotion": "3"},
			want: []string{production, promotion, route}},
		"a promotion's plan": {event: "workflow_dispatch", payload: manual("plan-promotion"), want: []string{promotion, route}},
		"a refused form":     {event: "workflow_dispatch", payload: manual("promote"), next: map[string]string{"route": "fail"}, want: []string{route}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := accessWorkflow([]string{"dev"}, []string{"staging"}, []string{"production"})
			text, err := w.YAML()
			if c.tested != "" && err == nil {
				edited := regexp.MustCompile(`(?m)^  `+c.tested+`:\n(    needs: .*\n)?`).ReplaceAllString(string(text), "  "+c.tested+":\n    needs: test\n")
				text, _, err = w.Update([]byte(edited + "  test: {runs-on: ubuntu-latest, " + cmp.Or(c.test, "steps: [{run: exit 1}]") + "}\n"))
			}
			if err != nil {
				t.Fatal(err)
			}
			if diff := gocmp.Diff(c.want, startedJobs(t, text, c.event, c.payload, c.actor, c.next)); diff != "" {
				t.Errorf("jobs (-want +got):\n%s", diff)
			}
		})
	}
	t.Run("a test that timed out or was displaced", func(t *testing.T) {
		t.Parallel()
		w := accessWorkflow([]string{"dev"}, []string{"staging"}, []string{"production"})
		text, err := w.YAML()
		if err != nil {
			t.Fatal(err)
		}
		text = bytes.ReplaceAll(text, []byte("needs.*.result"), []byte(`fromJSON('["success", "cancelled"]')`)) // act cannot cancel one job
		if diff := gocmp.Diff([]string{dev, route}, startedJobs(t, text, "push", "", "", all)); diff != "" {
			t.Errorf("jobs (-want +got):\n%s", diff)
		}
	})
	t.Run("each environment of a stage is planned and promoted with its own identity", func(t *testing.T) {
		t.Parallel()
		w := accessWorkflow([]string{"dev"}, []string{"staging", "production"})
		w.Promoted = []string{"staging", "production"}
		text, err := w.YAML()
		if err != nil {
			t.Fatal(err)
		}
		const (
			stage   = `{"inputs": {"operation": "promote", "environment": "stage of staging"}}`
			planned = "plan-promotion in staging-plan with [SHARED] may write []"
			start   = "start-promotion in  with [] may write []"
			first   = "stage-2 in production with [PRODUCTION_KEY SHARED] may write [contents pull-requests]"
			second  = "stage-2 in staging with [SHARED] may write [contents pull-requests]"
		)
		// Each probe lists only staging. act leaves the outputs of skipped jobs unevaluated, which is no matrix, so the stage gets no list.
		text = bytes.ReplaceAll(text, []byte("outputs.stage-2-environments"), []byte("outputs.withheld"))
		withheld := bytes.ReplaceAll(text, []byte("needs.route.outputs.stage-to-plan"), []byte("needs.route.outputs.withheld"))
		for name, c := range map[string]struct {
			text    []byte
			payload string
			next    map[string]string
			want    []string
		}{
			"a stage":         {text, stage, map[string]string{"start-promotion": "2"}, []string{planned, route, first, second, start}},
			"a failed plan":   {text, stage, map[string]string{"plan-promotion": "fail", "start-promotion": "2"}, []string{planned, route, start}},
			"a withheld list": {withheld, stage, nil, []string{promotion, planned, route, start}},
			"one environment": {text, manual("plan-promotion"), nil, []string{promotion, route}},
		} {
			if diff := gocmp.Diff(c.want, startedJobs(t, c.text, "workflow_dispatch", c.payload, "", c.next)); diff != "" {
				t.Errorf("%s: jobs (-want +got):\n%s", name, diff)
			}
		}
	})
	t.Run("a stage starts only its environments with work", func(t *testing.T) {
		t.Parallel()
		w := accessWorkflow([]string{"dev"}, []string{"staging", "production"})
		w.Promoted = nil // act leaves the outputs of a skipped job unevaluated, which is no matrix
		text, err := w.YAML()
		if err != nil {
			t.Fatal(err)
		}
		want := []string{dev, route, "stage-2 in staging with [SHARED] may write [contents pull-requests]"}
		if diff := gocmp.Diff(want, startedJobs(t, text, "push", "", "", map[string]string{"route": "1", "deploy-dev": "2"})); diff != "" {
			t.Errorf("jobs (-want +got):\n%s", diff)
		}

		text = bytes.ReplaceAll(text, []byte("outputs.next-environments"), []byte("outputs.withheld"))
		want = slices.Insert(want, 2, "stage-2 in production with [PRODUCTION_KEY SHARED] may write [contents pull-requests]")
		if diff := gocmp.Diff(want, startedJobs(t, text, "push", "", "", map[string]string{"route": "1", "deploy-dev": "2"})); diff != "" {
			t.Errorf("jobs without the list of environments (-want +got):\n%s", diff)
		}
	})
}

func accessWorkflow(stages ...[]string) workflowfile.Workflow {
	return workflowfile.Workflow{Branch: "main", Stages: stages, Promoted: []string{"production"}, Needs: map[string]workflowfile.Needs{
		"dev":        {Secrets: []string{"DEV_KEY", "SHARED"}, Packages: "write"},
		"staging":    {Secrets: []string{"SHARED"}},
		"production": {Secrets: []string{"PRODUCTION_KEY", "SHARED"}},
	}}
}

// probe replaces the gitopsctr step. It records the job and its secrets, and sets the step's outputs.
const probe = `echo "%s in %s with [$(env | sed -n 's/=secret-value$//p' | sort | xargs)] may write %v%s" >> "$RECORD"
printf 'next=%s\nnext-environments="staging"\n' >> "$GITHUB_OUTPUT"
test "%[5]s" != fail`

// startedJobs runs a workflow with probes in place of all actions, and returns their sorted records.
func startedJobs(t *testing.T, data []byte, event, payload, actor string, next map[string]string) []string {
	t.Helper()
	var workflow struct {
		Jobs map[string]*struct {
			Environment any `yaml:",omitempty"`
			Permissions map[string]string
			Steps       []map[string]any
			Rest        map[string]any `yaml:",inline"`
		}
		Rest map[string]any `yaml:",inline"`
	}
	if err := yaml.Unmarshal(data, &workflow); err != nil {
		t.Fatal(err)
	}
	for id, job := range workflow.Jobs {
		writes := slices.DeleteFunc(slices.Sorted(maps.Keys(job.Permissions)), func(name string) bool { return job.Permissions[name] != "write" })
		for _, step := range job.Steps {
			operation := ""
			if id == "check" {
				operation = ": " + text(step, "with", "operation") + "$(test " + text(step, "with", "documents-only") + " = false || echo ' of documents')"
			}
			if uses := text(step, "uses"); strings.HasPrefix(uses, "gitopsctr/") {
				step["run"] = fmt.Sprintf(probe, id, cmp.Or(text(job.Environment), text(job.Environment, "name")), writes, operation, next[id])
			} else if uses != "" {
				step["run"] = "true"
			}
			delete(step, "uses")
			delete(step, "with")
		}
		job.Environment = nil // act does not know the key deployment
	}
	probed, err := yaml.Marshal(workflow)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, data := range map[string]string{"workflow.yml": string(probed), "event.json": cmp.Or(payload, "{}"), "act/actrc": ""} {
		gittest.Write(t, filepath.Join(dir, name), data)
	}
	cmd := exec.CommandContext(t.Context(), "act", event, "--workflows", "workflow.yml", "--eventpath", "event.json", "--actor", cmp.Or(actor, owner),
		"--platform", "ubuntu-latest=-self-hosted", "--container-daemon-socket", "-", "--no-cache-server",
		"--env", "GITHUB_REPOSITORY=acme/shop", "--env", "RECORD="+dir+"/record",
		"--secret", "DEV_KEY=secret-value", "--secret", "PRODUCTION_KEY=secret-value", "--secret", "SHARED=secret-value")
	cmd.Dir = dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir, "XDG_CONFIG_HOME=" + dir, "ACT_DISABLE_VERSION_CHECK=1",
		"DOCKER_HOST=unix://" + dir + "/unused.sock"}
	if output, err := cmd.CombinedOutput(); err != nil && !strings.Contains(string(output), "Job failed") {
		t.Fatalf("act: %v\n%s", err, output)
	}
	return slices.Sorted(slices.Values(strings.Split(strings.TrimSpace(content(dir+"/record")), "\n")))
}
