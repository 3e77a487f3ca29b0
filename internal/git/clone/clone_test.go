package clone_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

func TestRootAndRemoteURL(t *testing.T) {
	t.Parallel()
	remote, _ := storetest.SourceRemote(t, 1)
	dir := filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "clone", "--quiet", remote, dir)
	gittest.Run(t, dir, "config", "url."+filepath.Dir(remote)+"/.insteadOf", "short:")
	gittest.Run(t, dir, "remote", "set-url", "origin", "short:remote.git")
	gittest.Run(t, dir, "remote", "add", "secret", "https://me:hunter2@git.example.com/x.git")
	want, err := filepath.EvalSymlinks(dir)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := clone.Open(filepath.Join(dir, "dir"), nil); err != nil || got.Root() != want {
		t.Errorf("Root = %s, %v; want %s", got.Root(), err, want)
	}
	s := storetest.Open(t, gitstate.Options{Workspace: dir})
	if got := s.Remote.URL(); got != remote {
		t.Errorf("RemoteURL = %s, want %s", got, remote)
	}
	storetest.Fetch(t, s, "main")
	if got := storetest.Open(t, gitstate.Options{Workspace: dir, RemoteName: "secret"}).Remote.URL(); got != "https://git.example.com/x.git" {
		t.Errorf("RemoteURL = %s, want it without user and password", got)
	}
	if _, err := clone.Open(t.TempDir(), nil); err == nil {
		t.Error("Root outside a clone: want an error")
	}
	_, err = gitstate.Open(t.Context(), gitstate.Options{Workspace: dir, RemoteName: "upstream"})
	if err == nil || !strings.Contains(err.Error(), "upstream") {
		t.Errorf("unknown remote: error = %v", err)
	}
}

func TestRelativeRemoteURL(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 1)
	dir := filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "clone", "--quiet", remote, dir)
	relative, err := filepath.Rel(dir, remote)
	if err != nil {
		t.Fatal(err)
	}
	gittest.Run(t, dir, "remote", "set-url", "origin", relative)
	if got := storetest.Fetch(t, storetest.Open(t, gitstate.Options{Workspace: dir}), "main").Revision(); got != ids[0] {
		t.Errorf("want %s, got %s", ids[0], got)
	}
}
