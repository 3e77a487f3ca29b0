//go:build e2e

package e2e

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestReadmeWorkflow runs README's workflow in the container, for each of its events.
func TestReadmeWorkflow(t *testing.T) {
	const name = "deploy.yml"
	_, block, _ := strings.Cut(readFile(t, projectRoot+"/README.md"), "# .github/workflows/"+name+"\n")
	block, _, _ = strings.Cut(block, "```")
	_, image := images(t)
	r := newRemote(t)
	repo := newRepository(t, r, image)
	repo.write(t, ".github/workflows/"+name, useLocalAction(t, name, block))
	repo.commit(t, r, "Add the workflow")

	before := r.refs(t)
	plan := runWorkflow(t, repo, r, "pull_request", name, "--eventpath", pullRequestEvent(t, repo))
	if comments := r.forge.comments(); !plan.succeeded || len(comments) != 1 {
		t.Errorf("want a successful plan with one comment, got %v", comments)
	}
	if diff := cmp.Diff(before, r.refs(t)); diff != "" {
		t.Errorf("the plan moved refs (-before +after):\n%s", diff)
	}

	push := runWorkflow(t, repo, r, "push", name)
	if !push.succeeded {
		t.Fatal("the push failed")
	}
	source := r.git(t, "rev-parse", "main")
	checkReceipts(t, r, source, source)

	r.states.rewrite(t, "app", `"input":{"value":"https://dev.example.test"`, `"input":{"value":"https://by.hand"`)
	schedule := runWorkflow(t, repo, r, "schedule", name)
	if schedule.succeeded {
		t.Error("the schedule succeeded despite drift")
	}
	wantOutputs(t, schedule, map[string]string{"result": "drifted", "drifted-units": `["app"]`})
	checkSecrets(t, r, plan, push, schedule)
}

// TestImagePage runs the shell blocks of the installation page, all about the image, in one shell. The suite's own build, which reuses compiled packages,
// replaces the page's.
func TestImagePage(t *testing.T) {
	var page strings.Builder
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(readFile(t, projectRoot+"/docs/installation.md"), -1) {
		page.WriteString(block[1])
	}
	const tag = "gitopsctr:local"
	script, builds := strings.CutPrefix(page.String(), "docker build --tag "+tag+" .\n")
	if !builds {
		t.Fatalf("the page does not start with the build of %s:\n%s", tag, script)
	}
	_, image := images(t)
	temp := t.TempDir()

	log := runCommand(t, temp, "env", "TMPDIR="+temp, "bash", "-e", "-c", strings.ReplaceAll(script, tag, image))

	states, err := filepath.Glob(filepath.Join(temp, "*", "state", "infrastructure.tfstate"))
	if err != nil || len(states) != 1 {
		t.Fatalf("want one state of infrastructure, got %q, %v", states, err)
	}
	if !strings.Contains(readFile(t, states[0]), `"cache"`) {
		t.Errorf("the pushed resource was not deployed:\n%s", log)
	}
}
