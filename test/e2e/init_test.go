//go:build e2e

package e2e

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// TestGeneratedWorkflow runs the workflow that init writes: for a pull request of Dependabot, which has no secrets, and a push.
func TestGeneratedWorkflow(t *testing.T) {
	_, image := images(t)
	r := newRemote(t)
	adopted := &gitDir{path: t.TempDir()}
	adopted.write(t, "envs/dev/main.tf", "terraform {\n  backend \"http\" { address = \""+r.url+"/state/dev\" }\n}\n")
	adopted.write(t, ".github/CODEOWNERS", "")
	gittest.Clone(t, adopted.path, r.path) // a URL would select the workflow for self-hosted forges
	gittest.Commit(t, adopted.path, "Add Terraform")
	runCommand(t, adopted.path, imageBinary(t), "init")

	const file = ".github/workflows/gitopsctr.yml"
	repo := newRepository(t, r, image)
	repo.write(t, file, useLocalAction(t, file, readFile(t, filepath.Join(adopted.path, file))))
	repo.commit(t, r, "Add the workflow")

	plan := runWorkflow(t, repo, r, "pull_request", mainWorkflow, "--eventpath", pullRequestEvent(t, repo),
		"--actor", "dependabot[bot]", "--env", "TF_HTTP_PASSWORD=")
	if comments := r.forge.comments(); !plan.succeeded || len(comments) != 1 || !strings.Contains(comments[0].Body, "infrastructure") {
		t.Errorf("want a successful plan that lists the Units, got %v", comments)
	}
	push := runWorkflow(t, repo, r, "push", mainWorkflow)
	if !push.succeeded {
		t.Fatal("the push failed")
	}
	source := r.git(t, "rev-parse", "main")
	checkReceipts(t, r, source, source)
	checkSecrets(t, r, plan, push)
}
