//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// builtImage is the tag under which the tests build the project's Dockerfile.
const builtImage = "gitopsctr:e2e"

// buildLabel marks the images that hack/image/with-build-cache.sh may remove once they have no tag.
const buildLabel = "gitopsctr.test-build"

// images gives the Debian image that stands for the runner's machine, the Dockerfile's own base, and the image of the
// Action: GITOPSCTR_E2E_IMAGE, or else built once from the Dockerfile.
func images(t *testing.T) (base, action string) {
	t.Helper()
	base = imageOfStage(t, "base")
	if name := os.Getenv("GITOPSCTR_E2E_IMAGE"); name != "" {
		return base, name
	}
	if err := buildImage(); err != nil {
		t.Fatal(err)
	}
	return base, builtImage
}

// imageOfStage returns the image from which a stage of the Dockerfile starts. It must have the form that Dependabot updates.
func imageOfStage(t *testing.T, name string) string {
	t.Helper()
	match := regexp.MustCompile(`(?m)^FROM ([\w./-]+:[\w.-]+) AS ` + name + `$`).FindStringSubmatch(readFile(t, projectRoot+"/Dockerfile"))
	if match == nil {
		t.Fatalf("the Dockerfile names no image with a tag for the stage %s", name)
	}
	return match[1]
}

// buildImage shows the builder's last words once, not with every test that needs the image.
var buildImage = sync.OnceValue(func() error {
	cmd := exec.Command("bash", projectRoot+"/hack/image/with-build-cache.sh",
		"docker", "build", "--force-rm", "--build-arg", "BUILD_IMAGE", "--build-arg", "VERSION="+builtVersion,
		"--label", buildLabel+"=action", "--tag", builtImage, ".")
	out, err := cmd.CombinedOutput()
	if err != nil {
		_, _ = os.Stderr.Write(out[max(0, len(out)-8000):])
		return fmt.Errorf("docker build: %w", err)
	}
	return nil
})

// TestOlderBuildsAreRemoved checks that the builds of earlier commits do not fill the disk.
func TestOlderBuildsAreRemoved(t *testing.T) {
	build := func() { runCommand(t, "", "bash", projectRoot+"/hack/image/with-build-cache.sh", "true") }
	build()
	empty := filepath.Join(t.TempDir(), "empty.tar")
	runCommand(t, "", "tar", "-cf", empty, "-T", os.DevNull)
	untagged := func(label string) string {
		id := strings.TrimSpace(runCommand(t, "", "docker", "import", "--change", "LABEL "+label, empty))
		t.Cleanup(func() { _ = exec.Command("docker", "image", "rm", id).Run() })
		return id
	}
	older, foreign := untagged(buildLabel+"=older"), untagged("another.project=older")
	before := untaggedImages(t)

	build()

	want := slices.DeleteFunc(before, func(id string) bool { return id == older })
	if got := untaggedImages(t); !slices.Equal(want, got) || !slices.Contains(got, foreign) {
		t.Errorf("the untagged images are %q, want only %s removed: %q", got, older, want)
	}
}

// untaggedImages returns the sorted IDs of the images without a tag. They include the Dockerfile's cached stages.
func untaggedImages(t *testing.T) []string {
	t.Helper()
	ids := strings.Fields(runCommand(t, "", "docker", "image", "ls", "--quiet", "--no-trunc", "--filter", "dangling=true"))
	slices.Sort(ids)
	return ids
}

// builtVersion is what the built image has to say of itself.
const builtVersion = "v0.0.0-e2e"
