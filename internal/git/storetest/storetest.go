// Package storetest has the fixtures that the tests of gitstate, clone and push share: a store with its queue, and repositories to read.
package storetest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
)

// A Store is a gitstate.Store with its push queue.
type Store struct {
	*gitstate.Store
	Queue *push.Queue
}

// Main runs the tests of a package without the machine's Git configuration.
func Main(m *testing.M) {
	for name, value := range map[string]string{
		"GIT_CONFIG_GLOBAL": os.DevNull, "GIT_CONFIG_SYSTEM": os.DevNull, "GIT_CONFIG_NOSYSTEM": "1", "TZ": "UTC",
		"GIT_AUTHOR_NAME": "Ada", "GIT_AUTHOR_EMAIL": "ada@example.com",
		"GIT_COMMITTER_NAME": "Ada", "GIT_COMMITTER_EMAIL": "ada@example.com",
	} {
		if err := os.Setenv(name, value); err != nil {
			panic(err)
		}
	}
	os.Exit(m.Run())
}

// Open opens a Store that the test closes.
func Open(t testing.TB, o gitstate.Options) *Store {
	t.Helper()
	if o.Dir == "" {
		o.Dir = filepath.Join(t.TempDir(), "store.git")
	}
	if o.Retry.Delay == 0 {
		o.Retry.Delay = 2 * time.Millisecond
	}
	s, err := gitstate.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return &Store{Store: s, Queue: push.NewQueue(s, 0)}
}

// Publish puts files on a branch of the remote.
func Publish(t testing.TB, s *Store, ref, message string, files map[string]string) push.Result {
	t.Helper()
	r, err := s.Queue.Update(t.Context(), ref, Put(message, files))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Put is the build function that writes files in one commit.
func Put(message string, files map[string]string) func(*gitstate.Snapshot) ([]push.Change, error) {
	return func(*gitstate.Snapshot) ([]push.Change, error) {
		return []push.Change{{Message: message, Edits: Edits(files)}}, nil
	}
}

// Edits returns the edits that write files, which are given by their paths.
func Edits(files map[string]string) []gitstate.Edit {
	var out []gitstate.Edit
	for path, content := range files {
		out = append(out, gitstate.Edit{Path: path, Content: []byte(content)})
	}
	return out
}

// Fetch reads one branch, which must exist.
func Fetch(t testing.TB, s *Store, ref string) *gitstate.Snapshot {
	t.Helper()
	heads, err := s.Remote.Fetch(t.Context(), ref)
	if err != nil {
		t.Fatal(err)
	}
	if heads[ref] == nil {
		t.Fatalf("branch %s does not exist", ref)
	}
	return heads[ref]
}

// SourceRemote makes a bare repository with a branch main of some commits, each changing the file n.
func SourceRemote(t testing.TB, commits int) (remote string, ids []string) {
	t.Helper()
	remote = gittest.CompressingBare(t)
	var stream strings.Builder
	for i := range commits {
		message, content := fmt.Sprintf("commit %d", i), fmt.Sprintln(i)
		fmt.Fprintf(&stream, "commit refs/heads/main\ncommitter Ada <ada@example.com> %d +0000\ndata %d\n%s\n", i, len(message), message)
		fmt.Fprintf(&stream, "M 644 inline n\ndata %d\n%s", len(content), content)
		if i == 0 {
			stream.WriteString("M 644 inline dir/stable\ndata 7\nstable\n")
		}
		stream.WriteString("\n")
	}
	gittest.Input(t, remote, stream.String(), "fast-import", "--quiet")
	return remote, strings.Fields(gittest.Run(t, remote, "rev-list", "--reverse", "main"))
}

// ShallowClone clones as actions/checkout does: one commit, detached HEAD.
func ShallowClone(t testing.TB, remote string) string {
	t.Helper()
	clone := filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "init", "--quiet", clone)
	gittest.Run(t, clone, "remote", "add", "origin", "file://"+remote)
	gittest.Run(t, clone, "fetch", "--quiet", "--no-tags", "--depth=1", "origin", "main")
	gittest.Run(t, clone, "checkout", "--quiet", "--detach", "FETCH_HEAD")
	return clone
}

// Contents reads all files of a snapshot.
func Contents(t testing.TB, s interface {
	Files(string) []gitstate.File
	ReadFile(string) ([]byte, error)
}) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, f := range s.Files("") {
		data, err := s.ReadFile(f.Path)
		if err != nil {
			t.Fatal(err)
		}
		out[f.Path] = string(data)
	}
	return out
}

// Hook installs a shell script as a hook of a bare repository.
func Hook(t testing.TB, remote, name, script string) {
	t.Helper()
	path := filepath.Join(remote, "hooks", name)
	gittest.Write(t, path, "#!/bin/sh\n"+script)
	if err := os.Chmod(path, 0o755); err != nil {
		t.Fatal(err)
	}
}
