package architecture

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A releaseJob is a job of the Release workflow.
type releaseJob struct {
	Strategy struct {
		Matrix struct{ OS, Arch []string }
	}
	Outputs map[string]string
	Steps   []struct {
		ID, Uses, Run string
		With, Env     map[string]string
	}
}

func releaseJobs(t *testing.T) map[string]releaseJob {
	t.Helper()
	var workflow struct{ Jobs map[string]releaseJob }
	readYAML(t, "../../.github/workflows/release.yml", &workflow)
	return workflow.Jobs
}

func TestReleaseHasAJobForEachArchive(t *testing.T) {
	t.Parallel()
	matrix := releaseJobs(t)["archive"].Strategy.Matrix
	for _, a := range archives(t) {
		if !slices.Contains(matrix.OS, a.system) || !slices.Contains(matrix.Arch, a.machine) {
			t.Errorf("no job builds %s", a.name)
		}
	}
}

// An installer whose input is empty would take another version, without an error.
func TestReleasePinsItsTools(t *testing.T) {
	t.Parallel()
	versions, err := runIn(t, "../..", nil, "bash", "hack/release/versions.sh")
	if err != nil {
		t.Fatalf("%v:\n%s", err, versions)
	}
	inputs := map[string]map[string]string{}
	for _, job := range releaseJobs(t) {
		for _, step := range job.Steps {
			action, _, _ := strings.Cut(step.Uses, "@")
			inputs[action] = step.With
		}
	}
	for tool, installer := range map[string]struct{ action, input string }{
		"go":         {"actions/setup-go", "go-version"},
		"cosign":     {"sigstore/cosign-installer", "cosign-release"},
		"goreleaser": {"goreleaser/goreleaser-action", "version"},
		"syft":       {"anchore/sbom-action/download-syft", "syft-version"},
	} {
		if !regexp.MustCompile(`(?m)^` + tool + `=v?\d+\.\d+\.\d+$`).MatchString(versions) {
			t.Errorf("want an exact version of %s, got:\n%s", tool, versions)
		}
		if want, got := "${{ steps.versions.outputs."+tool+" }}", inputs[installer.action][installer.input]; want != got {
			t.Errorf("%s: want %s: %s, got %q", installer.action, installer.input, want, got)
		}
	}
}

// A required check must not begin to fail because a tool or a runner image has a new release.
func TestChecksPinTheirTools(t *testing.T) {
	t.Parallel()
	versions, err := runIn(t, "../..", nil, "bash", "hack/release/versions.sh")
	if err != nil || !regexp.MustCompile(`(?m)^terraform=\d+\.\d+\.\d+$`).MatchString(versions) {
		t.Errorf("want an exact version of terraform, got %v:\n%s", err, versions)
	}
	for _, name := range []string{"ci", "docs", "nightly", "release"} {
		text := contentOf(t, ".github/workflows/"+name+".yml")
		if strings.Contains(text, "ubuntu-latest") {
			t.Errorf("%s: want a version of Ubuntu", name)
		}
		for _, tool := range []string{"go", "terraform"} {
			installers, pins := strings.Count(text, "/setup-"+tool+"@"), strings.Count(text, "version: ${{ steps.versions.outputs."+tool+" }}")
			if installers != pins {
				t.Errorf("%s: %d steps install %s, and %d name its version", name, installers, tool, pins)
			}
		}
	}
}

// The self-test is no required check. It must meet a new runner image, and its Docker, when generated workflows do.
func TestSelfTestUsesTheRunnerOfGeneratedWorkflows(t *testing.T) {
	t.Parallel()
	runner := regexp.MustCompile(`runs-on: .*`)
	want := runner.FindString(contentOf(t, "examples/workflows/gitopsctr.yml"))
	if got := runner.FindString(contentOf(t, ".github/workflows/self-test.yml")); want == "" || want != got {
		t.Errorf("want %q, got %q", want, got)
	}
}

// The runner drops a job's output that contains a secret, and the image's name or registry may contain the secret IMAGE_USERNAME.
func TestReleasePassesNoImageNameBetweenJobs(t *testing.T) {
	t.Parallel()
	for id, job := range releaseJobs(t) {
		for name := range job.Outputs {
			if name != "digest" {
				t.Errorf("the job %s has the output %s", id, name)
			}
		}
		named := false
		for _, step := range job.Steps {
			if !named && strings.Contains(fmt.Sprint(step), "steps.name.outputs.") {
				t.Errorf("the job %s reads the image's name before it runs hack/release/name.sh", id)
			}
			named = named || step.ID == "name" && strings.Contains(step.Run, "hack/release/name.sh")
		}
	}
}
