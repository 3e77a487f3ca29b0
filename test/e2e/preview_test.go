//go:build e2e

package e2e

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

const (
	previewEnvironment = "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: preview}\nspec: {}\n"
	previewTemplate    = `apiVersion: gitopsctr.io/v1
kind: StackTemplate
metadata: {name: PREVIEW}
spec:
  parameters:
    - {name: host, type: string}
  unitTemplates:
    app:
      apiVersion: unit.gitopsctr.io/v1
      kind: Terraform
      spec:
        source: {path: app, inputs: ["**/*.tf"]}
        terraform:
          backend: {address: STATE_URL/PREVIEW}
          variables: {api_url: {fromParameter: {name: host}}}
          observeOutputs: [seen]
`
	previewStack = `apiVersion: gitopsctr.io/v1
kind: Stack
metadata: {name: PREVIEW}
spec:
  template: PREVIEW
  parameters: {host: "https://PREVIEW.example.test"}
`
)

// TestPreviewOfPullRequest follows a pull request: opened without the label, labelled, pushed to, closed.
func TestPreviewOfPullRequest(t *testing.T) {
	hosttest.Full(t)
	_, image := images(t)
	r := newRemote(t)
	repo := newRepository(t, r, image, "preview.yml")
	repo.rewrite(t, ".github/workflows", checkoutByGit)
	repo.write(t, "deployment/environments/preview/environment.yaml", previewEnvironment)
	repo.write(t, "deployment/preview/template.yaml", strings.ReplaceAll(previewTemplate, "STATE_URL", r.url+"/state"))
	repo.write(t, "deployment/preview/stack.yaml", previewStack)
	repo.commit(t, r, "Describe previews")
	repo.git(t, "checkout", "--quiet", "-b", "topic")

	var runs []job
	event := func(trigger, action, state, labels string) job {
		t.Helper()
		file := filepath.Join(t.TempDir(), "event.json")
		(&gitDir{}).write(t, file, fmt.Sprintf(`{"action": %q, "number": 7, "label": {"name": "preview"}, "repository": {"full_name": "acme/shop"}, "pull_request": {"number": 7, "state": %q, "labels": [%s],
			"base": {"ref": "main", "repo": {"full_name": "acme/shop"}},
			"head": {"ref": "topic", "sha": %q, "repo": {"full_name": "acme/shop", "fork": false}}}}`, action, state, labels, repo.git(t, "rev-parse", "topic")))
		// The steps need Git, which GitHub's machines have, and so does the Action's image.
		// They would commit as root, so they get act's own copy of the workspace.
		run := runWorkflow(t, repo, r, trigger, "preview.yml", "--bind=false", "--eventpath", file, "--platform", "ubuntu-latest="+image)
		if !run.succeeded {
			t.Fatalf("the run for %s failed", action)
		}
		runs = append(runs, run)
		return run
	}
	const label = `{"name": "preview"}`
	const receiptFile = "refs/heads/gitopsctr/observed/preview:units/pr-7/app.yaml"

	event("pull_request", "opened", "open", "")
	if got := r.states.writeCount(); got != 0 {
		t.Errorf("without the label %d states were written, want 0", got)
	}

	event("pull_request", "labeled", "open", label)
	if got := r.git(t, "show", receiptFile); !strings.Contains(got, "seen: https://pr-7.example.test") {
		t.Errorf("the preview's Receipt does not tell its own host:\n%s", got)
	}

	writes := r.states.writeCount()
	repo.write(t, "app/more.tf", "resource \"terraform_data\" \"more\" {}\n")
	repo.git(t, "add", "app")
	repo.git(t, "-c", "user.name=e2e", "-c", "user.email=e2e@example.test", "commit", "--quiet", "--message=More")
	event("pull_request", "synchronize", "open", label)
	if r.states.writeCount() == writes {
		t.Error("a push to the pull request did not reach its preview")
	}

	event("pull_request", "closed", "closed", label)
	if got := r.git(t, "ls-tree", "-r", "--name-only", "refs/heads/gitopsctr/desired/preview", "units", "stacks", "stack-templates"); got != "" {
		t.Errorf("the preview is still desired:\n%s", got)
	}
	event("pull_request_target", "closed", "closed", label) // where it is allowed, both events fire
	for name := range r.refs(t) {
		if strings.Contains(name, "pr-7") {
			t.Errorf("%s is left of the preview", name)
		}
	}
	checkSecrets(t, r, runs...)
}

// checkoutByGit lets git do what the checkout action does with a ref: without one act copies the clone, for another it would fetch
// the action.
func checkoutByGit(workflow string) string {
	step := regexp.MustCompile(`( +)- uses: actions/checkout@\S+\n +with:\n +ref: (.*)\n +persist-credentials: false\n`)
	return step.ReplaceAllString(workflow, "$1- uses: actions/checkout@v7\n$1- run: git checkout --quiet --detach $2\n")
}
