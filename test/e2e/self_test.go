//go:build e2e

package e2e

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// TestSelfTest runs the project's workflow Self-test in a copy of the repository that has a release.
func TestSelfTest(t *testing.T) {
	hosttest.Full(t)
	_, image := images(t)
	rel, r := newRelease(t), newRemote(t)
	repo := rel.clone
	// No registry has the image, so the tags name the local one.
	repo.write(t, "action.yml", usePrebuiltImage(t, readFile(t, filepath.Join(repo.path, "action.yml")), image))
	gittest.Commit(t, repo.path, "Use the local image")
	repo.git(t, "tag", "--force", "v1.2.3")
	repo.write(t, "host/main.mjs", "// It succeeds, and does nothing.\n")
	gittest.Commit(t, repo.path, "Break the host variant")
	repo.git(t, "tag", "v1.2.4")
	repo.git(t, "checkout", "--quiet", "-B", "main", "v1.2.3~2")
	repo.git(t, "tag", "unreleased")
	workflow := checkoutByGit(readFile(t, projectRoot+"/.github/workflows/self-test.yml"))
	// A registry of the test replaces the one whose image the workflow would pull.
	workflow = strings.Replace(workflow, "bash hack/release/self-test.sh registry", "echo SCRATCH_REGISTRY="+serveRegistry(t), 1)
	repo.write(t, ".github/workflows/self-test.yml", workflow)
	repo.git(t, "remote", "add", "origin", r.repositoryURL())
	repo.commit(t, r, "Add the workflow")
	repo.git(t, "push", "--quiet", "--tags", r.path, "main:gitopsctr/desired/dev", "main:self-test-1-10")
	before := r.git(t, "for-each-ref")

	for _, test := range []struct {
		version, says string
		passes        bool
	}{
		{"v1.2.3", "the registry has the image", true},
		{"v1.2.4", "dev should run v2", false},
		{"unreleased", "this commit is not a release", false},
	} {
		run := runWorkflow(t, repo, r, "workflow_dispatch", "self-test.yml", "--input", "version="+test.version,
			"--platform", "ubuntu-latest="+hostedRunnerImage(t), "--env", "GITOPSCTR_RELEASES="+rel.url,
			"--container-daemon-socket", "unix:///var/run/docker.sock")
		if said := run.log + fmt.Sprint(run.annotations); run.succeeded != test.passes || !strings.Contains(said, test.says) {
			t.Errorf("%s: want success: %t, and %q; got %t", test.version, test.passes, test.says, run.succeeded)
		}
		warns := slices.ContainsFunc(run.annotations, func(a annotation) bool { return a.Level == "warning" })
		if test.passes && warns {
			t.Errorf("%s: want no warning, got %v", test.version, run.annotations)
		}
		if after := r.git(t, "for-each-ref"); after != before {
			t.Errorf("%s: want the branches as they were:\n%s\ngot:\n%s", test.version, before, after)
		}
	}
}

// hostedRunnerImage builds a machine with the programs and the user that the steps of the self-test find on GitHub's runners.
func hostedRunnerImage(t *testing.T) string {
	t.Helper()
	const tag = "gitopsctr:e2e-runner"
	build := exec.CommandContext(t.Context(), "docker", "build", "--force-rm", "--tag", tag, "-")
	build.Stdin = strings.NewReader("FROM " + imageOfStage(t, "base") + `
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends curl git nodejs && useradd --uid 1001 runner
USER runner`)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("docker build: %v\n%s", err, out)
	}
	return tag
}
