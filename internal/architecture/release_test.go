package architecture

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// fork returns a repository with the files of the Actions and of the release scripts.
func fork(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"action.yml", "host/main.mjs", "hack/tag-release.sh", "hack/release/prerequisites.sh", "hack/release/name.sh"} {
		text, err := os.ReadFile(filepath.Join("../..", name))
		if err != nil {
			t.Fatal(err)
		}
		gittest.Write(t, filepath.Join(dir, name), string(text))
	}
	gittest.Run(t, dir, "init", "--quiet")
	gittest.Commit(t, dir, "Fork")
	return dir
}

// runIn runs a command with additional variables, and returns its output.
func runIn(t *testing.T, dir string, env []string, command ...string) (string, error) {
	t.Helper()
	c := exec.CommandContext(t.Context(), command[0], command[1:]...)
	c.Dir, c.Env = dir, append(os.Environ(), env...)
	out, err := c.CombinedOutput()
	return string(out), err
}

func TestReleasePrerequisites(t *testing.T) {
	t.Parallel()
	dir := fork(t)
	gittest.Run(t, dir, "tag", "v0.9.0")
	const fresh = "GITHUB_REPOSITORY=Acme/GitOpsCtr GITHUB_REF=refs/heads/trunk DEFAULT_BRANCH=trunk VERSION=v1.0.0 PRIVATE=false " +
		"HAS_PASSWORD=false IMAGE_REGISTRY= IMAGE_NAME= "
	for settings, want := range map[string]string{
		"":                            "image=ghcr.io/acme/gitopsctr\n",
		"GITHUB_REF=refs/heads/topic": "::error::run this workflow on trunk",
		"VERSION=1.0":                 "::error::give a version",
		"VERSION=v0.9.0":              "::error::v0.9.0 has a tag",
		"GITHUB_REPOSITORY=acme/.x":   "::error::acme/.x is not the name of an image",
		"IMAGE_REGISTRY=images.test":  "::error::images.test does not take the job's token",
		"PRIVATE=true":                "::error::runners cannot download",
		"PRIVATE=true IMAGE_REGISTRY=images.test IMAGE_NAME=tools/ctr HAS_PASSWORD=true": "registry=images.test\nimage=images.test/tools/ctr\n",
	} {
		out, err := runIn(t, dir, strings.Fields(fresh+settings), "bash", "hack/release/prerequisites.sh")
		if !strings.Contains(out, want) || (err != nil) != strings.HasPrefix(want, "::error::") {
			t.Errorf("%q: want %q, got %v:\n%s", settings, want, err, out)
		}
	}
}

func TestHostVariantDownloadsFromItsPublisher(t *testing.T) {
	t.Parallel()
	node, dir := hosttest.Tool(t, "node"), fork(t)
	hosttest.Tool(t, "curl")
	name, packed := "gitopsctr_1.0.0_"+runtime.GOOS+"_"+runtime.GOARCH+".tar.gz", pack(t, "#!/bin/sh\necho the fork runs $1\n")
	site := http.NewServeMux()
	site.HandleFunc("/acme/delivery/releases/download/v1.0.0/"+name, func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, packed) })
	server := httptest.NewServer(site)
	defer server.Close()
	gittest.Write(t, filepath.Join(dir, "sums"), fmt.Sprintf("%x  %s\n", sha256.Sum256([]byte(packed)), name))
	if out, err := runIn(t, dir, []string{"GITHUB_SERVER_URL=" + server.URL, "GITHUB_REPOSITORY=acme/delivery"},
		"bash", "hack/tag-release.sh", "v1.0.0", fmt.Sprintf("images.test/delivery@sha256:%064d", 0), "sums"); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	if !strings.Contains(gittest.Run(t, dir, "show", "v1:host/main.mjs"), server.URL) {
		t.Fatal("the release commit does not name the fork")
	}
	env := []string{"RUNNER_TEMP=" + t.TempDir(), "GITHUB_REPOSITORY=acme/shop", "GITOPSCTR_BINARY=", "GITOPSCTR_RELEASES=", "no_proxy=*"}
	if out, err := runIn(t, dir, env, node, "host/main.mjs"); err != nil || out != "the fork runs action\n" {
		t.Errorf("want the fork's program, got %v:\n%s", err, out)
	}
}

// The releases of a private repository need a login, so a step of the user downloads the archive.
func TestHostVariantVerifiesTheArchiveOfAnEarlierStep(t *testing.T) {
	t.Parallel()
	node, dir := hosttest.Tool(t, "node"), fork(t)
	hosttest.Tool(t, "curl")
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	name, released := "gitopsctr_1.0.0_"+runtime.GOOS+"_"+runtime.GOARCH+".tar.gz", pack(t, "#!/bin/sh\necho the release runs\n")
	gittest.Write(t, filepath.Join(dir, "host/checksums.txt"), fmt.Sprintf("%x  %s\n", sha256.Sum256([]byte(released)), name))
	for archive, want := range map[string]string{
		released: "the release runs",
		pack(t, "#!/bin/sh\necho another program runs\n"): "download it into RUNNER_TEMP in an earlier step",
	} {
		temp := t.TempDir()
		gittest.Write(t, filepath.Join(temp, name), archive)
		out, err := runIn(t, dir, []string{"RUNNER_TEMP=" + temp, "GITOPSCTR_BINARY=", "GITOPSCTR_RELEASES=" + server.URL, "no_proxy=*"},
			node, "host/main.mjs")
		if !strings.Contains(out, want) || (err == nil) != (archive == released) {
			t.Errorf("want %q, got %v:\n%s", want, err, out)
		}
	}
}

func TestNightlyScheduleNeedsAnOptInIfPrivate(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../.github/workflows/nightly.yml")
	if err != nil {
		t.Fatal(err)
	}
	var workflow struct {
		Jobs map[string]struct{ If string }
	}
	if err := yaml.Unmarshal(text, &workflow); err != nil || len(workflow.Jobs) == 0 {
		t.Fatalf("no jobs: %v", err)
	}
	const want = "github.event_name != 'schedule' || github.event.repository.visibility == 'public' || vars.NIGHTLY == 'true'"
	for name, job := range workflow.Jobs {
		if job.If != want {
			t.Errorf("job %s: want the condition %q, got %q", name, want, job.If)
		}
	}
}

// A small program stands for gitopsctr's source.
func TestHostVariantBuildsACommit(t *testing.T) {
	t.Parallel()
	node, dir, installed, tools := hosttest.Tool(t, "node"), fork(t), t.TempDir(), t.TempDir()
	gittest.Write(t, filepath.Join(dir, "go.mod"), "module example.test/program\n")
	gittest.Write(t, filepath.Join(dir, "main.go"), "package main\n\nfunc main() { println(\"ran: built\") }\n")
	gittest.Program(t, filepath.Join(installed, "gitopsctr"), "#!/bin/sh\necho ran: on PATH\n")
	gittest.Program(t, filepath.Join(installed, "other"), "#!/bin/sh\necho ran: chosen\n")
	goProgram := hosttest.Tool(t, "go")
	cached := filepath.Join(tools, "go", "1.24.0", strings.Replace(runtime.GOARCH, "amd64", "x64", 1), "bin", "go")
	if err := os.MkdirAll(filepath.Dir(cached), 0o755); err != nil {
		t.Fatal(err)
	}
	gittest.Program(t, cached, "#!/bin/sh\nexec "+goProgram+" \"$@\"\n")
	for _, c := range []struct {
		want string
		env  []string
	}{
		{"ran: built", []string{"PATH=" + filepath.Dir(goProgram), "GOOS=plan9"}},
		{"ran: built", []string{"RUNNER_TOOL_CACHE=" + tools}},
		{"ran: on PATH", []string{"PATH=" + installed, "RUNNER_TOOL_CACHE=" + tools}},
		{"ran: chosen", []string{"PATH=" + installed, "GITOPSCTR_BINARY=other"}},
		{"::error::absent was not found", []string{"RUNNER_TOOL_CACHE=" + tools, "GITOPSCTR_BINARY=absent"}},
		{"::error::gitopsctr was not found, nor Go", nil},
	} {
		env := append([]string{"PATH=", "RUNNER_TOOL_CACHE=", "GITOPSCTR_BINARY=", "RUNNER_TEMP=" + t.TempDir()}, c.env...)
		out, err := runIn(t, t.TempDir(), env, node, filepath.Join(dir, "host/main.mjs"))
		if !strings.Contains(out, c.want) || (err != nil) != strings.HasPrefix(c.want, "::error::") {
			t.Errorf("with %q: want %q, got %v:\n%s", c.env, c.want, err, out)
		}
	}
}
