package clone_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A container action runs as root in a clone of the runner's user. Whatever the clone's configuration names must not run as
// root: filters, monitors, hooks, credential helpers, the programs of a remote.
func TestForeignCloneRunsNothing(t *testing.T) {
	t.Parallel()
	hosttest.Root(t, "to make a clone of another user")
	dir := t.TempDir()
	if err := os.Chmod(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	canary, clone := filepath.Join(dir, "canary"), filepath.Join(dir, "clone")
	run := func(args ...string) { gittest.Run(t, clone, args...) }
	if err := os.Mkdir(clone, 0o755); err != nil {
		t.Fatal(err)
	}
	run("init", "--quiet", "--initial-branch=main")
	for name, text := range map[string]string{"a.txt": "one\n", ".gitattributes": "*.txt filter=evil diff=evil\n", ".gitignore": "*.log\n"} {
		if err := os.WriteFile(filepath.Join(clone, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	run("add", "--all")
	run("commit", "--quiet", "--message=one")
	touch := "touch " + canary + "; cat"
	for key, value := range map[string]string{
		"filter.evil.clean": touch, "filter.evil.smudge": touch, "filter.evil.process": touch, "diff.evil.textconv": touch, "diff.external": touch,
		"core.fsmonitor": "touch " + canary, "core.pager": touch, "core.askPass": "touch " + canary, "core.sshCommand": touch, "core.editor": touch,
		"credential.helper": "!touch " + canary, "remote.origin.url": "https://127.0.0.1:1/a.git", "remote.origin.uploadpack": touch,
		"remote.origin.promisor": "true", "core.alternateRefsCommand": touch,
		"http.https://127.0.0.1:1/.extraHeader": "Authorization: Basic eDp5",
	} {
		run("config", key, value)
	}
	hooks := filepath.Join(clone, ".git", "hooks")
	if err := os.MkdirAll(hooks, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, hook := range []string{"post-index-change", "fsmonitor-watchman", "post-checkout", "reference-transaction"} {
		if err := os.WriteFile(filepath.Join(hooks, hook), []byte("#!/bin/sh\ntouch "+canary+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(clone, "a.txt"), []byte("two\n"), 0o644); err != nil { // the filter would be asked
		t.Fatal(err)
	}
	if err := filepath.WalkDir(clone, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Lchown(path, 54321, 54321)
	}); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(canary); err != nil {
		t.Fatal(err)
	}

	s, err := gitstate.Open(t.Context(), gitstate.Options{Workspace: clone, Dir: filepath.Join(dir, "store"), Credentials: transport.Credentials{GitFallback: true}, Environ: []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	if got := s.Remote.URL(); got != "https://127.0.0.1:1/a.git" {
		t.Errorf("the remote is %q", got)
	}
	if _, known := s.Clone.Modified(t.Context(), []string{"."}); known {
		t.Error("git status ran in an untrusted clone")
	}
	if _, err := s.Resolve(t.Context(), "HEAD^{/one}"); err != nil {
		t.Error(err)
	}
	if id, err := s.Resolve(t.Context(), strings.Repeat("1", 40)+"~1"); err == nil {
		t.Errorf("a missing commit resolves to %s", id)
	}
	work, err := s.Clone.WorktreeFiles(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = work.Close() }()
	if files := work.Files(); len(files) != 3 {
		t.Errorf("files are %v", files)
	}
	git := s.Clone.TransportOptions().Git // these commands look up credentials
	_, _ = git(t.Context(), []byte("url="+s.Remote.URL()+"\n\n"), "credential", "fill")
	_, _ = git(t.Context(), nil, "config", "--get-urlmatch", "http", s.Remote.URL())
	if _, err := os.Stat(canary); !os.IsNotExist(err) {
		t.Error("something that the clone's configuration names has run")
	}
}
