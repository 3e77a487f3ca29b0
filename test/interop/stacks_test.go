package interop

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// The Stacks that the reference applied and converged are what the same input makes: nothing is published and no driver starts, with
// the documents and without them.
func TestStacksOfReferenceStay(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	bundle, err := filepath.Abs(filepath.Join(vectors, "h-inspection/stack-chain.bundle"))
	if err != nil {
		t.Fatal(err)
	}
	repository, remote := filepath.Join(dir, "r"), filepath.Join(dir, "r.git")
	git(t, dir, "clone", "--quiet", "--mirror", bundle, remote)
	git(t, dir, "clone", "--quiet", "--branch", "main", remote, repository)
	refs := func() string { return git(t, remote, "for-each-ref") }
	before := refs()
	documents := []string{"-f", "deployment/stack-templates", "-f", "deployment/environments/pit/stacks", "--source-revision", "HEAD"}
	for _, args := range [][]string{
		append([]string{"apply", "--environment", "pit"}, documents...),
		append([]string{"converge", "--environment", "pit", "--yes"}, documents...),
		{"converge", "--environment", "pit", "--yes"},
	} {
		_, stderr, code := program(t, repository, args...)
		if code != 0 {
			t.Fatalf("%s: exit code %d:\n%s", args, code, stderr)
		}
		if diff := cmp.Diff(before, refs()); diff != "" {
			t.Fatalf("%s moved refs (-want +got):\n%s\n%s", args, diff, stderr)
		}
	}
}

// The Stacks that we publish pass the recorded check, which computes all of their digests and UIDs on its own: as they wait, run,
// change by half, lose a Unit and go.
func TestStacksOfOursPassTheRecordedCheck(t *testing.T) {
	t.Parallel()
	if out, err := exec.CommandContext(t.Context(), "python3", "-c", "import yaml").CombinedOutput(); err != nil {
		hosttest.Missing(t, "the check needs Python with PyYAML (Debian's python3-yaml): %v\n%s", err, out)
	}
	dir := t.TempDir()
	repository, remote := filepath.Join(dir, "r"), gittest.Bare(t)
	if err := os.CopyFS(repository, os.DirFS("../../testdata/stacks")); err != nil {
		t.Fatal(err)
	}
	stack := func(name string) string {
		return filepath.Join(repository, "deployment/environments/dev/stacks", name+".yaml")
	}
	edit := func(file string, replace ...string) {
		t.Helper()
		gittest.Write(t, file, strings.NewReplacer(replace...).Replace(string(readFile(t, file))))
	}
	edit(stack("shop"), "/STATE", dir)
	edit(stack("blog"), "/STATE", dir)
	gittest.Clone(t, repository, remote)
	run := func(args ...string) {
		t.Helper()
		gittest.Commit(t, repository, "Change")
		git(t, repository, "push", "--quiet", "origin", "HEAD:refs/heads/main")
		if _, stderr, code := program(t, repository, append(args, "--environment", "dev", "--yes")...); code != 0 {
			t.Fatalf("%s: exit code %d:\n%s", args, code, stderr)
		}
		tree := filepath.Join(dir, "tree")
		git(t, dir, "clone", "--quiet", "--branch", "gitopsctr/desired/dev", remote, tree)
		defer func() { _ = os.RemoveAll(tree) }()
		out, err := exec.CommandContext(t.Context(), "python3", filepath.Join(vectors, "e-stacks/check.py"), tree).CombinedOutput()
		if err != nil || !strings.Contains(string(out), "failures: 0") || strings.Contains(string(out), " 0 checks") {
			t.Errorf("after %s: %v\n%s", args, err, out)
		}
	}
	authored := []string{"--authored", "--source-revision", "HEAD"}
	run(append([]string{"apply"}, authored...)...) // the apps wait
	run(append([]string{"converge"}, authored...)...)
	edit(stack("shop"), "host: shop.", "host: shop2.")
	run(append([]string{"apply"}, authored...)...) // the network is new, the app is not
	run(append([]string{"converge"}, authored...)...)
	edit(stack("blog"), "template: service", "template: service\n  units: [network]")
	run(append([]string{"apply"}, authored...)...)
	run("delete", "stack", "shop")
}
