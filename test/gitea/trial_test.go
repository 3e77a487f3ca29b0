//go:build gitea && unix

package gitea

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestTrialJob runs the trial's job, as it is printed, on the pull request that adds it.
func TestTrialJob(t *testing.T) {
	hosttest.Full(t)
	_, block, _ := strings.Cut(content("../../docs/init-to-production.md"), "# .github/workflows/trial.yml\n")
	block, _, _ = strings.Cut(block, "```")
	a := newAdopter(t, newRepositoryOf(t, startServer(t), buildProgram(t), "trial", "../../examples/commands"))
	a.write(t, "deployment/environments/prod/environment.yaml", `{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: prod},
  spec: {promotion: {allowedSources: [dev]}, policy: {promote: proven}}}`)
	a.write(t, unitFile("prod", "infrastructure"), content(filepath.Join(a.clone, unitFile("dev", "infrastructure"))))
	a.write(t, workflowFile, block)
	a.push(t, "trial", "Try gitopsctr")
	a.admin(t, "manager", "flush-queues") // Gitea registers pushes in the background
	var opened pull
	a.api(t, "POST", a.path("/pulls"), map[string]any{"title": "Try gitopsctr", "head": "trial", "base": "main"}, &opened)

	a.wantJobs(t, "plan=success plan=success")

	for _, environment := range []string{"dev", "prod"} {
		wants(t, "the plan", a.comment(t, opened.Number, environment), "has not deployed to `"+environment+"` yet", "`infrastructure`",
			"!Merge to", "!promotion")
	}
	wants(t, "the branches", fmt.Sprint(a.refs(t)), "!gitopsctr/")
	if deployed, err := os.ReadDir(a.states); err != nil || len(deployed) > 0 {
		t.Errorf("want that nothing is deployed, got %v, %v", deployed, err)
	}
}
