package architecture

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// heavyLibraries are most of the complete build. README's two commands compile none of them.
var heavyLibraries = []string{
	"helm.sh/helm",
	"k8s.io/api",
	"k8s.io/apimachinery",
	"k8s.io/client-go/rest",
	"sigs.k8s.io/kustomize/api/krusty",
	"github.com/aws",
	"github.com/sigstore",
	"github.com/moby/buildkit/client",
}

// goList returns the lines that go list prints for the light build.
func goList(t *testing.T, args ...string) []string {
	t.Helper()
	readFolders(t, "../..")
	cmd := exec.CommandContext(t.Context(), "go", append([]string{"list", "-tags", "light"}, args...)...)
	cmd.Dir = "../.."
	out, err := cmd.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list %q: %v", args, err)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

func TestLightBuildHasNoHeavyLibrary(t *testing.T) {
	t.Parallel()
	args := append([]string{"-deps", "-test", "-f", `{{.ImportPath}} {{join .Imports " "}}`}, printedBy(t, "packages.sh", "light_packages")...)
	for _, line := range goList(t, args...) {
		words := strings.Fields(line)
		if isHeavy(words[0]) {
			continue // its importer is reported
		}
		for _, imported := range words[1:] {
			if isHeavy(imported) {
				t.Errorf("the light build or its tests compile %s, because %s imports it", imported, words[0])
			}
		}
	}
}

// README's two commands share compiled packages only while their flags are the same.
func TestCompilerFlagsOfTestsSpareReadme(t *testing.T) {
	t.Parallel()
	readScript(t, "hack/test.sh") // so that the go command runs the test again when they change
	readScript(t, "hack/lib/tools.sh")
	tools := t.TempDir()
	gittest.Program(t, filepath.Join(tools, "go"), "#!/bin/sh\n[ \"$1\" != test ] || echo \"go $* $GOFLAGS\"\n")
	gittest.Program(t, filepath.Join(tools, "terraform"), "#!/bin/sh\n")
	env := []string{"PATH=" + tools + ":" + os.Getenv("PATH"), "GOFLAGS="}
	for command, wantFlags := range map[string]bool{"hack/test.sh": false, "hack/test.sh ./internal/engine": true} {
		out, err := runIn(t, "../..", env, strings.Fields("bash "+command)...)
		hasWantedFlags := strings.Contains(out, "-gcflags") == wantFlags && strings.Contains(out, "-trimpath") == wantFlags
		if err != nil || !strings.Contains(out, "go test") || !hasWantedFlags {
			t.Errorf("%s: want go test, with compiler flags: %t; got %v:\n%s", command, wantFlags, err, out)
		}
	}
}

func isHeavy(importPath string) bool {
	return slices.ContainsFunc(heavyLibraries, func(library string) bool { return below(importPath, library) })
}

func TestOnlyTheCompositionRootHasTheLightTag(t *testing.T) {
	t.Parallel()
	light := goList(t, "-f", `{{.ImportPath}} {{join .GoFiles " "}}`, "./...")
	var differing []string
	for _, p := range listPackages(t) {
		if !slices.Contains(light, p.ImportPath+" "+strings.Join(p.GoFiles, " ")) {
			differing = append(differing, relative(p.ImportPath))
		}
	}
	if !slices.Equal(differing, []string{"cmd/app"}) {
		t.Errorf("want the tag light to change only cmd/app, got %q", differing)
	}
}
