// Package gittest creates test repositories, with real Git or in memory. It ignores the user's configuration and fixes authors and
// dates, so commit IDs are reproducible.
package gittest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// An Author is the name under which Git commits.
type Author string

// Anybody is the default author.
const Anybody Author = "author"

// Date is the date of every commit.
const Date = "2024-01-02T03:04:05Z"

// Command prepares a Git command in dir.
func (a Author) Command(dir string, args ...string) *exec.Cmd {
	c := exec.Command("git", args...)
	c.Dir = dir
	c.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + os.DevNull, "TZ=UTC", "GIT_CONFIG_GLOBAL=" + os.DevNull,
		"GIT_CONFIG_NOSYSTEM=1", "GIT_TERMINAL_PROMPT=0", "GIT_DEFAULT_HASH=sha1",
		"GIT_CONFIG_COUNT=2", "GIT_CONFIG_KEY_0=safe.directory", "GIT_CONFIG_VALUE_0=*", // a container's user may own the files
		"GIT_CONFIG_KEY_1=maintenance.auto", "GIT_CONFIG_VALUE_1=false", // saves a process after each commit and fetch
		"GIT_AUTHOR_NAME=" + string(a), "GIT_AUTHOR_EMAIL=" + string(a) + "@example.test", "GIT_AUTHOR_DATE=" + Date,
		"GIT_COMMITTER_NAME=" + string(a), "GIT_COMMITTER_EMAIL=" + string(a) + "@example.test", "GIT_COMMITTER_DATE=" + Date,
	}
	return c
}

// Run runs Git, which must succeed, and returns its output without the last line break.
func (a Author) Run(t testing.TB, dir string, args ...string) string {
	t.Helper()
	return strings.TrimSuffix(a.Raw(t, dir, args...), "\n")
}

// Raw is like Run, but does not trim the output.
func (a Author) Raw(t testing.TB, dir string, args ...string) string {
	t.Helper()
	return string(output(t, a.Command(dir, args...)))
}

// Run runs Git as Anybody.
func Run(t testing.TB, dir string, args ...string) string {
	t.Helper()
	return Anybody.Run(t, dir, args...)
}

// Raw is like Run, but does not trim the output.
func Raw(t testing.TB, dir string, args ...string) string {
	t.Helper()
	return Anybody.Raw(t, dir, args...)
}

// Input is like Run, and sends text to Git's standard input.
func Input(t testing.TB, dir, text string, args ...string) string {
	t.Helper()
	c := Anybody.Command(dir, args...)
	c.Stdin = strings.NewReader(text)
	return strings.TrimSuffix(string(output(t, c)), "\n")
}

func output(t testing.TB, c *exec.Cmd) []byte {
	t.Helper()
	var stderr strings.Builder
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", strings.Join(c.Args, " "), err, &stderr)
	}
	return out
}

// Clone initializes dir as a repository on branch main, with remote as its origin.
func Clone(t testing.TB, dir, remote string) {
	t.Helper()
	Run(t, "", "init", "--quiet", "--initial-branch=main", dir)
	Run(t, dir, "remote", "add", "origin", remote)
}

// Commit commits everything in dir, even if nothing changed.
func Commit(t testing.TB, dir, message string) {
	t.Helper()
	Run(t, dir, "add", "--all")
	Run(t, dir, "commit", "--quiet", "--allow-empty", "--message="+message)
}

// Write writes a file and creates its parent directories.
func Write(t testing.TB, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// Program writes an executable script. It blocks forks meanwhile: a child that inherits the open file would make running the
// script fail with "text file busy".
func Program(t testing.TB, path, script string) {
	t.Helper()
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
}
