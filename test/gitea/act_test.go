//go:build gitea && unix

package gitea

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// uploadStandIn replaces actions/upload-artifact, which act cannot fetch offline. It lists the files.
const uploadStandIn = `
inputs:
  path: {description: directory}
runs:
  using: composite
  steps:
    - run: test ! -e '${{ inputs.path }}' || find '${{ inputs.path }}' -type f -size +0 -exec echo uploaded {} ';'
      shell: bash
`

// checkoutStandIn replaces actions/checkout with a ref. Without one, act copies its own directory.
const checkoutStandIn = `
inputs:
  ref: {description: branch or commit}
runs:
  using: composite
  steps:
    - run: |
        git init --quiet
        git remote add origin "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
        git fetch --quiet --depth=1 origin '${{ inputs.ref }}'
        git checkout --quiet --detach FETCH_HEAD
      shell: bash
`

// drain executes the jobs that Gitea starts until none is left. It returns the results of those that ran, such as
// "deploy-dev=success", and their logs.
func (w *runner) drain(t *testing.T) (results, logs string) {
	t.Helper()
	for active := time.Now(); ; {
		var answer struct{ Task *task }
		if w.call(t, "FetchTask", map[string]any{"tasksVersion": "0"}, &answer); answer.Task == nil {
			var runs struct {
				Runs []struct{ Status string } `json:"workflow_runs"`
			}
			w.api(t, "GET", w.path("/actions/runs"), nil, &runs)
			if results != "" && !slices.ContainsFunc(runs.Runs, func(r struct{ Status string }) bool { return r.Status != "completed" }) {
				return strings.TrimSpace(results), logs
			}
			if time.Since(active) > time.Minute {
				t.Fatalf("Gitea starts no job after %q: %v", results, runs)
			}
			time.Sleep(100 * time.Millisecond)
			continue
		}
		result, log := w.act(t, *answer.Task)
		now := time.Now().UTC().Format(time.RFC3339)
		state := map[string]any{"id": answer.Task.ID, "result": "RESULT_" + strings.ToUpper(result), "startedAt": now, "stoppedAt": now}
		w.call(t, "UpdateTask", map[string]any{"state": state}, &struct{}{})
		if active = time.Now(); result != "skipped" {
			results, logs = results+" "+text(answer.Task.Context, "job")+"="+result, logs+log
		}
	}
}

// act executes a task on this machine, with the host variant in place of both released variants. The result is success, failure or
// skipped.
func (w *runner) act(t *testing.T, job task) (result, log string) {
	t.Helper()
	dir := t.TempDir()
	workspace := filepath.Join(dir, "workspace")
	gittest.Run(t, "", "init", "--quiet", workspace)
	gittest.Run(t, workspace, "remote", "add", "origin", w.cloneURL(w.name))
	gittest.Run(t, workspace, "fetch", "--quiet", "--depth=1", w.withToken(w.name), text(job.Context, "sha"))
	gittest.Run(t, workspace, "checkout", "--quiet", "--detach", "FETCH_HEAD")
	event, err := json.Marshal(job.Context["event"])
	if err != nil {
		t.Fatal(err)
	}
	// Gitea rewrites this boolean as a string, which only its own fork of act accepts.
	workflow := strings.ReplaceAll(string(job.WorkflowPayload), `fail-fast: "false"`, "fail-fast: false")
	for name, data := range map[string]string{
		"event.json": string(event), "workflow.yml": workflow, "act/actrc": "",
		"checkout/action.yml": checkoutStandIn, "upload/action.yml": uploadStandIn,
		"host/action.yml": content("../../host/action.yml"), "host/main.mjs": content("../../host/main.mjs"),
		"host/host/action.yml": content("../../host/action.yml"), "host/host/main.mjs": content("../../host/main.mjs"),
	} {
		gittest.Write(t, filepath.Join(dir, name), data)
	}
	cmd := exec.CommandContext(t.Context(), "act", text(job.Context, "event_name"),
		"--workflows", dir+"/workflow.yml", "--eventpath", dir+"/event.json", "--actor", text(job.Context, "actor"),
		"--platform", "ubuntu-latest=-self-hosted", "--container-daemon-socket", "-", "--no-cache-server",
		"--local-repository", "gitopsctr/gitopsctr@v1="+dir+"/host", "--local-repository", "actions/upload-artifact@v3.2.2="+dir+"/upload",
		"--local-repository", "actions/checkout@v7="+dir+"/checkout",
		"--github-instance", strings.TrimPrefix(w.url, "http://"), "--secret", "GITHUB_TOKEN")
	for name, value := range map[string]string{
		"GITHUB_SERVER_URL": w.url, "GITHUB_API_URL": w.apiURL(), "GITHUB_REPOSITORY": owner + "/" + w.name,
		"GITHUB_REF": text(job.Context, "ref"), "SHA_REF": text(job.Context, "sha"), "GITHUB_RUN_ID": text(job.Context, "run_id"),
		"GITOPSCTR_BINARY": w.program.path, "GITOPSCTR_TERRAFORM": w.terraform, "CHECKPOINT_DISABLE": "1",
	} {
		cmd.Args = append(cmd.Args, "--env", name+"="+value)
	}
	for name, value := range job.Secrets {
		if name != "GITHUB_TOKEN" {
			cmd.Args = append(cmd.Args, "--secret", name+"="+value)
		}
	}
	cmd.Dir = workspace
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir, "XDG_CONFIG_HOME=" + dir, "ACT_DISABLE_VERSION_CHECK=1",
		"DOCKER_HOST=unix://" + dir + "/unused.sock", "GITHUB_TOKEN=" + text(job.Context, "token")}
	output, err := cmd.CombinedOutput()
	switch log = string(output); {
	case err == nil && !strings.Contains(log, "Job succeeded"):
		return "skipped", log
	case err == nil:
		result = "success"
	case strings.Contains(log, "Job failed"):
		result = "failure"
	default:
		t.Fatalf("act: %v\n%s", err, log)
	}
	t.Log(log)
	return result, log
}
