//go:build gitea && unix

package gitea

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// uploadStandIn replaces actions/upload-artifact, which act cannot fetch offline. It lists the files and copies them to $ARTIFACTS.
const uploadStandIn = `
inputs:
  name: {description: artifact}
  path: {description: "file, directory or pattern"}
runs:
  using: composite
  steps:
    - run: |
        mkdir -p "$ARTIFACTS/${{ inputs.name }}"
        { compgen -G '${{ inputs.path }}' || true; } | while read -r path; do
          find "$path" -type f -size +0 -exec echo uploaded {} ';' -exec cp {} "$ARTIFACTS/${{ inputs.name }}" ';'
        done
      shell: bash
`

// libraryUploadStandIn replaces actions/upload-artifact@v4. It uploads a directory to the server with the library of that action.
const libraryUploadStandIn = `
const fs = require('node:fs')
const {DefaultArtifactClient} = require(process.env.ARTIFACT_LIBRARY)
const dir = process.env.INPUT_PATH
const entries = fs.existsSync(dir) ? fs.readdirSync(dir, {recursive: true}) : []
const files = entries.map(entry => dir + '/' + entry).filter(file => fs.statSync(file).isFile())
if (files.length > 0) {
  new DefaultArtifactClient().uploadArtifact(process.env.INPUT_NAME, files, dir)
}
`

// downloadStandIn replaces actions/download-artifact. Without a name, it downloads each artifact into its own directory.
const downloadStandIn = `
inputs:
  name: {description: artifact}
  path: {description: directory, default: .}
runs:
  using: composite
  steps: [{run: 'mkdir -p "${{ inputs.path }}" && cp -R "$ARTIFACTS/${{ inputs.name }}"/* "${{ inputs.path }}"', shell: bash}]
`

// cacheStandIn replaces actions/cache, and always misses. It also replaces the setup of a tool that this machine has.
const cacheStandIn = `runs: {using: composite, steps: [{run: "true", shell: bash}]}`

// loginStandIn replaces aws-actions/configure-aws-credentials, and prints the role.
const loginStandIn = `
inputs:
  role-to-assume: {description: role}
runs:
  using: composite
  steps: [{run: 'echo "assumed ${{ inputs.role-to-assume }}"', shell: bash}]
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
			// After a failed job, Gitea calls the run completed until it has unblocked the next one.
			var blocked struct {
				Count int `json:"total_count"`
			}
			w.api(t, "GET", w.path("/actions/jobs?status=waiting"), nil, &blocked)
			var runs struct {
				Runs []struct{ Status string } `json:"workflow_runs"`
			}
			w.api(t, "GET", w.path("/actions/runs"), nil, &runs)
			running := slices.ContainsFunc(runs.Runs, func(r struct{ Status string }) bool { return r.Status != "completed" })
			if results != "" && blocked.Count == 0 && !running {
				return strings.TrimSpace(results), logs
			}
			if time.Since(active) > 5*time.Minute {
				t.Fatalf("Gitea starts no job after %q: %v", results, runs)
			}
			time.Sleep(100 * time.Millisecond)
			continue
		}
		result, log, outputs := w.act(t, *answer.Task)
		now := time.Now().UTC().Format(time.RFC3339)
		state := map[string]any{"id": answer.Task.ID, "result": "RESULT_" + strings.ToUpper(result), "startedAt": now, "stoppedAt": now}
		w.call(t, "UpdateTask", map[string]any{"state": state, "outputs": outputs}, &struct{}{})
		if active = time.Now(); result != "skipped" {
			results, logs = results+" "+text(answer.Task.Context, "job")+"="+result, logs+log
		}
	}
}

// act executes a task on this machine, with the host variant in place of both released variants. The result is success, failure or
// skipped.
func (w *runner) act(t *testing.T, job task) (result, log string, outputs map[string]string) {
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
	for name, data := range map[string]string{
		"event.json": string(event), "workflow.yml": withNeeds(t, job, dir+"/outputs.json"), "act/actrc": "",
		"checkout/action.yml": checkoutStandIn, "upload/action.yml": uploadStandIn,
		"download/action.yml": downloadStandIn, "cache/action.yml": cacheStandIn, "login/action.yml": loginStandIn,
		"library-upload/action.yml": "runs: {using: node20, main: main.js}", "library-upload/main.js": libraryUploadStandIn,
		"host/action.yml": content("../../host/action.yml"), "host/main.mjs": content("../../host/main.mjs"),
		"host/host/action.yml": content("../../host/action.yml"), "host/host/main.mjs": content("../../host/main.mjs"),
	} {
		gittest.Write(t, filepath.Join(dir, name), data)
	}
	cmd := exec.CommandContext(t.Context(), "act", text(job.Context, "event_name"),
		"--workflows", dir+"/workflow.yml", "--eventpath", dir+"/event.json", "--actor", text(job.Context, "actor"),
		"--platform", "ubuntu-latest=-self-hosted", "--container-daemon-socket", "-", "--no-cache-server", "--json",
		"--github-instance", strings.TrimPrefix(w.url, "http://"), "--secret", "GITHUB_TOKEN")
	for action, standIn := range map[string]string{
		"gitopsctr/gitopsctr@v1": "host", "actions/checkout@v7": "checkout", "actions/cache@v6": "cache",
		"actions/upload-artifact@v3.2.2": "upload", "actions/upload-artifact@v4": "library-upload", "actions/upload-artifact@v7": "upload",
		"actions/download-artifact@v3.1.0-node20": "download", "actions/download-artifact@v8": "download",
		"aws-actions/configure-aws-credentials@v6": "login", "opentofu/setup-opentofu@v2": "cache", "hashicorp/setup-terraform@v4": "cache",
	} {
		cmd.Args = append(cmd.Args, "--local-repository", action+"="+filepath.Join(dir, standIn))
	}
	for name, value := range map[string]string{
		"ARTIFACTS":         filepath.Join(w.home, "artifacts", text(job.Context, "run_id")),
		"GITHUB_SERVER_URL": w.url, "GITHUB_API_URL": w.apiURL(), "GITHUB_REPOSITORY": owner + "/" + w.name,
		"GITHUB_REF": text(job.Context, "ref"), "SHA_REF": text(job.Context, "sha"), "GITHUB_RUN_ID": text(job.Context, "run_id"),
		"ACTIONS_RESULTS_URL": w.url, "ACTIONS_RUNTIME_TOKEN": text(job.Context, "gitea_runtime_token"),
		"ARTIFACT_LIBRARY": os.Getenv("GITOPSCTR_ARTIFACT_LIBRARY"),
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
	result = "skipped"
	for line := range strings.Lines(string(output)) {
		var entry struct{ JobID, JobResult, Msg, Command string }
		if json.Unmarshal([]byte(line), &entry) != nil {
			entry.Msg = line
		}
		if _, isNeed := job.Needs[entry.JobID]; isNeed || entry.JobID == outputsJob || entry.Command == "add-mask" {
			continue
		}
		if log += strings.TrimSuffix(entry.Msg, "\n") + "\n"; entry.JobResult != "" && entry.JobResult != "skipped" && result != "failure" {
			result = entry.JobResult
		}
	}
	if result != "skipped" {
		t.Log(log)
	} else if err != nil && !strings.Contains(string(output), `"jobResult":"failure"`) {
		t.Fatalf("act: %v\n%s", err, log)
	}
	if data := content(dir + "/outputs.json"); data != "" {
		if err := json.Unmarshal([]byte(data), &outputs); err != nil {
			t.Fatal(err)
		}
	}
	return result, log, outputs
}

// outputsJob saves the outputs of a task's job, which act does not print.
const outputsJob = "save-outputs"

// withNeeds returns a task's workflow with a stand-in for each job that it needs, as Gitea's own runner builds it. The job's
// outputs are written to a file.
func withNeeds(t *testing.T, job task, outputs string) string {
	t.Helper()
	var workflow struct {
		Jobs map[string]map[string]any
		Rest map[string]any `yaml:",inline"`
	}
	// Gitea rewrites this boolean as a string, which only its own fork of act accepts.
	if err := yaml.Unmarshal(bytes.ReplaceAll(job.WorkflowPayload, []byte(`fail-fast: "false"`), []byte("fail-fast: false")), &workflow); err != nil {
		t.Fatal(err)
	}
	for id, need := range job.Needs {
		workflow.Jobs[text(job.Context, "job")]["needs"] = slices.Collect(maps.Keys(job.Needs))
		command := map[bool]string{true: "false", false: "true"}[need.Result == "RESULT_FAILURE"]
		workflow.Jobs[id] = map[string]any{"runs-on": "ubuntu-latest", "if": strconv.FormatBool(need.Result != "RESULT_SKIPPED"),
			"outputs": need.Outputs, "steps": []any{map[string]string{"run": command}}}
	}
	if id := text(job.Context, "job"); workflow.Jobs[id]["outputs"] != nil {
		workflow.Jobs[outputsJob] = map[string]any{"runs-on": "ubuntu-latest", "needs": id,
			"if":    "always() && needs." + id + ".result != 'skipped'",
			"env":   map[string]string{"OUTPUTS": "${{ toJSON(needs." + id + ".outputs) }}"},
			"steps": []any{map[string]string{"run": `printenv OUTPUTS > '` + outputs + `'`}}}
	}
	data, err := yaml.Marshal(workflow)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
