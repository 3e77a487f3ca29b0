package gitstate_test

import (
	"crypto/sha256"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// fingerprint describes every file below a directory.
func fingerprint(t *testing.T, dir string) map[string]string {
	t.Helper()
	out := map[string]string{}
	err := filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		line := info.Mode().String() + info.ModTime().String()
		if info.Mode().IsRegular() {
			data, err := os.ReadFile(p)
			if err != nil {
				return err
			}
			sum := sha256.Sum256(data)
			line += string(sum[:])
		}
		out[p] = line
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestCloneIsNeverWritten(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	remote, ids := storetest.SourceRemote(t, 6)
	clone := storetest.ShallowClone(t, remote)
	gittest.Write(t, filepath.Join(clone, "untracked"), "u")
	before := fingerprint(t, clone)

	s := storetest.Open(t, gitstate.Options{Workspace: filepath.Join(clone, "dir")})
	if got, err := s.Resolve(ctx, "HEAD"); err != nil || got != ids[5] {
		t.Fatalf("HEAD = %s, %v; want %s", got, err, ids[5])
	}
	source, err := s.SourceSnapshot(ctx, ids[5])
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]string{"dir/stable": "stable\n", "n": "5\n"}, storetest.Contents(t, source)); diff != "" {
		t.Errorf("source (-want +got):\n%s", diff)
	}
	if _, err := s.SourceSnapshot(ctx, ids[2]); err != nil {
		t.Fatal(err)
	}
	if got, err := s.History.IsAncestor(ctx, ids[0], ids[5]); err != nil || !got {
		t.Errorf("IsAncestor = %v, %v; want true", got, err)
	}
	storetest.Publish(t, s, "gitopsctr/desired/dev", "m", map[string]string{"f": "1"})
	storetest.Publish(t, s, "gitopsctr/desired/dev", "m", map[string]string{"f": "2"})
	w, err := s.Clone.WorktreeFiles(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before, fingerprint(t, clone)); diff != "" {
		t.Errorf("the clone changed (-before +after):\n%s", diff)
	}
}

func TestResolve(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	remote, ids := storetest.SourceRemote(t, 3)
	clone := filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "clone", "--quiet", remote, clone)
	gittest.Run(t, clone, "tag", "--annotate", "--message=t", "v1", ids[1])
	gittest.Run(t, clone, "branch", "feature/x", ids[0])
	gittest.Run(t, clone, "branch", ids[2][:6], ids[0]) // refs go before abbreviations
	gittest.Run(t, clone, "pack-refs", "--all")
	linked := filepath.Join(t.TempDir(), "linked")
	gittest.Run(t, clone, "worktree", "add", "--quiet", "--detach", linked, ids[0])

	s := storetest.Open(t, gitstate.Options{Workspace: clone})
	for revision, want := range map[string]string{
		"HEAD": ids[2], "main": ids[2], "origin/main": ids[2], "refs/heads/feature/x": ids[0], "feature/x": ids[0],
		"v1": ids[1], ids[1]: ids[1], ids[1][:10]: ids[1], ids[1][:7]: ids[1], ids[2][:6]: ids[0], ids[2][:8]: ids[2], "HEAD~1": ids[1], "HEAD^": ids[1],
		strings.ToUpper(ids[0]): ids[0],
	} {
		if got, err := s.Resolve(ctx, revision); err != nil || got != want {
			t.Errorf("Resolve(%q) = %s, %v; want %s", revision, got, err, want)
		}
	}
	for _, revision := range []string{"", "nothing", "-x", "main:n", ids[1][:3], gittest.Run(t, clone, "rev-parse", "HEAD:n"), strings.Repeat("1", 40)} {
		if got, err := s.Resolve(ctx, revision); err == nil {
			t.Errorf("Resolve(%q) = %s, want an error", revision, got)
		}
	}
	if got, err := storetest.Open(t, gitstate.Options{Workspace: linked}).Resolve(ctx, "HEAD"); err != nil || got != ids[0] {
		t.Errorf("HEAD of a linked worktree = %s, %v; want %s", got, err, ids[0])
	}
	// A commit made while the store is open.
	gittest.Write(t, filepath.Join(clone, "late"), "l")
	gittest.Run(t, clone, "add", "late")
	gittest.Run(t, clone, "commit", "--quiet", "--message=late")
	if got, err := s.Resolve(ctx, "main"); err != nil || got != gittest.Run(t, clone, "rev-parse", "HEAD") {
		t.Errorf("main after a commit = %s, %v", got, err)
	}
}

func TestResolveNeedsPushedCommit(t *testing.T) {
	t.Parallel()
	remote, _ := storetest.SourceRemote(t, 1)
	s := storetest.Open(t, gitstate.Options{Workspace: storetest.ShallowClone(t, remote)})
	_, err := s.Resolve(t.Context(), strings.Repeat("ab", 20))
	if err == nil || !strings.Contains(err.Error(), "push it first") {
		t.Errorf("error = %v, want one that says to push the commit", err)
	}
}

func TestObjectsOfAlternatesAreRead(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 2)
	clone := filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "clone", "--quiet", "--shared", remote, clone)
	s := storetest.Open(t, gitstate.Options{Workspace: clone, RemoteURL: filepath.Join(t.TempDir(), "nowhere")})
	snapshot, err := s.SourceSnapshot(t.Context(), ids[0])
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]string{"dir/stable": "stable\n", "n": "0\n"}, storetest.Contents(t, snapshot)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestRootAndRemoteURL(t *testing.T) {
	t.Parallel()
	remote, _ := storetest.SourceRemote(t, 1)
	clone := filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "clone", "--quiet", remote, clone)
	gittest.Run(t, clone, "config", "url."+filepath.Dir(remote)+"/.insteadOf", "short:")
	gittest.Run(t, clone, "remote", "set-url", "origin", "short:remote.git")
	gittest.Run(t, clone, "remote", "add", "secret", "https://me:hunter2@git.example.com/x.git")
	want, err := filepath.EvalSymlinks(clone)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := gitstate.Root(filepath.Join(clone, "dir")); err != nil || got != want {
		t.Errorf("Root = %s, %v; want %s", got, err, want)
	}
	s := storetest.Open(t, gitstate.Options{Workspace: clone})
	if got := s.Remote.URL(); got != remote {
		t.Errorf("RemoteURL = %s, want %s", got, remote)
	}
	storetest.Fetch(t, s, "main")
	if got := storetest.Open(t, gitstate.Options{Workspace: clone, RemoteName: "secret"}).Remote.URL(); got != "https://git.example.com/x.git" {
		t.Errorf("RemoteURL = %s, want it without user and password", got)
	}
	if _, err := gitstate.Root(t.TempDir()); err == nil {
		t.Error("Root outside a clone: want an error")
	}
	_, err = gitstate.Open(t.Context(), gitstate.Options{Workspace: clone, RemoteName: "upstream"})
	if err == nil || !strings.Contains(err.Error(), "upstream") {
		t.Errorf("unknown remote: error = %v", err)
	}
}

func TestRelativeRemoteURL(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 1)
	clone := filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "clone", "--quiet", remote, clone)
	relative, err := filepath.Rel(clone, remote)
	if err != nil {
		t.Fatal(err)
	}
	gittest.Run(t, clone, "remote", "set-url", "origin", relative)
	if got := storetest.Fetch(t, storetest.Open(t, gitstate.Options{Workspace: clone}), "main").Revision(); got != ids[0] {
		t.Errorf("want %s, got %s", ids[0], got)
	}
}

// messyClone is a clone with every sort of file in its working directory, and the files that count.
func messyClone(t *testing.T) (clone string, want map[string]fs.FileMode) {
	t.Helper()
	remote, _ := storetest.SourceRemote(t, 1)
	clone = filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "clone", "--quiet", remote, clone)
	gittest.Write(t, filepath.Join(clone, ".gitignore"), "*.log\n/build/\n")
	gittest.Write(t, filepath.Join(clone, "deleted"), "")
	gittest.Write(t, filepath.Join(clone, "tracked.log"), "t")
	gittest.Write(t, filepath.Join(clone, "gone/below"), "")
	gittest.Run(t, clone, "add", "--force", "--all")
	gittest.Run(t, clone, "commit", "--quiet", "--message=more")
	for _, p := range []string{"deleted", "gone"} {
		if err := os.RemoveAll(filepath.Join(clone, p)); err != nil {
			t.Fatal(err)
		}
	}
	outside := filepath.Join(t.TempDir(), "secret")
	gittest.Write(t, outside, "secret")
	for name, target := range map[string]string{"link": outside, "gone": filepath.Dir(outside), "inner": "n"} {
		if err := os.Symlink(target, filepath.Join(clone, name)); err != nil {
			t.Fatal(err)
		}
	}
	gittest.Write(t, filepath.Join(clone, "a.log"), "")
	gittest.Write(t, filepath.Join(clone, "build/out"), "")
	gittest.Write(t, filepath.Join(clone, "new/ü\"x"), "new")
	gittest.Write(t, filepath.Join(clone, "run.sh"), "")
	gittest.Write(t, filepath.Join(clone, "n"), "changed\n")
	if err := os.Chmod(filepath.Join(clone, "run.sh"), 0o755); err != nil {
		t.Fatal(err)
	}
	gittest.Run(t, ".", "init", "--quiet", filepath.Join(clone, "nested"))
	gittest.Write(t, filepath.Join(clone, "nested/file"), "")
	link := fs.ModeSymlink | 0o777
	return clone, map[string]fs.FileMode{
		".gitignore": 0o644, "dir/stable": 0o644, "gone": link, "inner": link, "link": link, "n": 0o644,
		"new/ü\"x": 0o644, "run.sh": 0o755, "tracked.log": 0o644,
	}
}

func checkWorktree(t *testing.T, s *storetest.Store, want map[string]fs.FileMode) {
	t.Helper()
	w, err := s.Clone.WorktreeFiles(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := w.Close(); err != nil {
			t.Error(err)
		}
	}()
	got := map[string]fs.FileMode{}
	for _, f := range w.Files("") {
		got[f.Path] = f.Mode
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	if data, err := fs.ReadFile(w, "n"); err != nil || string(data) != "changed\n" {
		t.Errorf("n = %q, %v", data, err)
	}
	if info, err := fs.Stat(w, "n"); err != nil || info.Size() != 8 {
		t.Errorf("Stat(n) = %v, %v", info, err)
	}
	for _, p := range []string{"link", "inner", "gone/below", "gone/secret", "build/out", ".git/config", "deleted"} {
		if data, err := w.ReadFile(p); err == nil {
			t.Errorf("ReadFile(%q) = %q, want an error", p, data)
		}
	}
	if _, err := w.ReadFile("deleted"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("ReadFile of a deleted file: %v, want fs.ErrNotExist", err)
	}
}

func TestWorktreeFiles(t *testing.T) {
	t.Parallel()
	clone, want := messyClone(t)
	s := storetest.Open(t, gitstate.Options{Workspace: clone})
	checkWorktree(t, s, want)
}

func TestIgnoredPaths(t *testing.T) {
	t.Parallel()
	clone, _ := messyClone(t)
	gittest.Write(t, filepath.Join(clone, ".gitignore"), "*.log\nenv*/\n!kept.log\n")
	s := storetest.Open(t, gitstate.Options{Workspace: clone})
	paths := []string{"tracked.log", "kept.log", "new.log", "new.yaml", "deployment/environments/dev/a.yaml"}
	want := []gitstate.IgnoredPath{{Path: "new.log", Rule: ".gitignore:1: *.log"}, {Path: paths[4], Rule: ".gitignore:2: env*/"}}
	got, err := s.Clone.Ignored(t.Context(), paths)
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("with Git: %v (-want +got):\n%s", err, diff)
	}
	got, err = gitstate.IgnoredWithoutGit(s.Store, paths)
	if diff := cmp.Diff([]gitstate.IgnoredPath{{Path: "new.log"}, {Path: paths[4]}}, got); diff != "" || err != nil {
		t.Errorf("without Git: %v (-want +got):\n%s", err, diff)
	}
	if got, err := s.Clone.Ignored(t.Context(), []string{"new.yaml"}); got != nil || err != nil {
		t.Errorf("want no path and no error, got %v and %v", got, err)
	}
}

func TestWorktreeListWithoutGit(t *testing.T) {
	t.Parallel()
	clone, want := messyClone(t)
	s := storetest.Open(t, gitstate.Options{Workspace: clone})
	paths, err := gitstate.ListFilesWithoutGit(t.Context(), s.Store)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]bool{}
	for _, p := range paths {
		got[p] = true
	}
	wantPaths := map[string]bool{"deleted": true, "gone/below": true} // tracked; left out later, as they do not exist
	for p := range want {
		wantPaths[p] = true
	}
	if diff := cmp.Diff(wantPaths, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
