package shop

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A repository is the example on a Git server, with a developer's clone.
type repository struct {
	t             *testing.T
	remote, clone string
	// logs collects the output of all runs.
	logs strings.Builder
}

// newRepository copies the example and replaces its placeholder addresses.
func newRepository(t *testing.T, addresses *strings.Replacer) *repository {
	t.Helper()
	r := &repository{t: t, remote: gittest.Bare(t), clone: filepath.Join(t.TempDir(), "shop")}
	check(t, os.CopyFS(r.clone, os.DirFS("../../examples/shop")))
	check(t, filepath.WalkDir(filepath.Join(r.clone, "deployment"), func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		gittest.Write(t, path, addresses.Replace(string(text)))
		return err
	}))
	// With an account ID, the provider reads a bucket's tags from the host ACCOUNT.ENDPOINT, which no loopback address has.
	r.write("infra/bucket/moto.tf", "provider \"aws\" {\n  skip_credentials_validation = true\n  skip_requesting_account_id = true\n}\n")
	gittest.Clone(t, r.clone, r.remote)
	r.push("Add the shop")
	return r
}

func (r *repository) write(file, text string) {
	r.t.Helper()
	gittest.Write(r.t, filepath.Join(r.clone, file), text)
}

func (r *repository) replace(file, old, replacement string) {
	r.t.Helper()
	text, err := os.ReadFile(filepath.Join(r.clone, file))
	check(r.t, err)
	if !strings.Contains(string(text), old) {
		r.t.Fatalf("%s does not contain %q", file, old)
	}
	r.write(file, strings.Replace(string(text), old, replacement, 1))
}

func (r *repository) push(message string) {
	r.t.Helper()
	gittest.Commit(r.t, r.clone, message)
	gittest.Run(r.t, r.clone, "push", "--quiet", "origin", "HEAD:main")
}

// job runs gitopsctr in a fresh clone, as a CI job does. It checks the exit code, and that the output matches the patterns.
func (r *repository) job(code int, args string, patterns ...string) string {
	r.t.Helper()
	dir := r.t.TempDir()
	gittest.Run(r.t, dir, "clone", "--quiet", "--branch", "main", "file://"+r.remote, ".")
	c := exec.CommandContext(r.t.Context(), os.Args[0], strings.Fields(args)...)
	c.Dir, c.Env = dir, append(os.Environ(), asProgram+"=1", "NO_COLOR=1")
	out, err := c.CombinedOutput()
	if !errors.As(err, new(*exec.ExitError)) {
		check(r.t, err)
	}
	r.logs.Write(out)
	if got := c.ProcessState.ExitCode(); got != code {
		r.t.Fatalf("gitopsctr %s: want exit code %d, got %d:\n%s", args, code, got, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).Match(out) {
			r.t.Fatalf("gitopsctr %s: no match for %q in:\n%s", args, pattern, out)
		}
	}
	r.t.Logf("gitopsctr %s\n%s", args, regexp.MustCompile(`(?m)^ *RESULT.*`).Find(out))
	return string(out)
}

// review plans dev, as a pull request does, and returns the arguments that deploy exactly that plan.
func (r *repository) review(patterns ...string) string {
	r.t.Helper()
	record := filepath.Join(r.t.TempDir(), "plan.json")
	r.job(0, "plan -e dev --out "+record, patterns...)
	return "converge -e dev --yes --reviewed " + record
}

// objects returns the content of every Git object on the server.
func (r *repository) objects() string {
	r.t.Helper()
	return gittest.Raw(r.t, r.remote, "cat-file", "--batch-all-objects", "--batch")
}
