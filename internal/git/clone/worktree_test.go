package clone_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// messyClone is a clone with every sort of file in its working directory, and the files that count.
func messyClone(t *testing.T) (dir string, want map[string]fs.FileMode) {
	t.Helper()
	remote, _ := storetest.SourceRemote(t, 1)
	dir = filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "clone", "--quiet", remote, dir)
	gittest.Write(t, filepath.Join(dir, ".gitignore"), "*.log\n/build/\n")
	gittest.Write(t, filepath.Join(dir, "deleted"), "")
	gittest.Write(t, filepath.Join(dir, "tracked.log"), "t")
	gittest.Write(t, filepath.Join(dir, "gone/below"), "")
	gittest.Write(t, filepath.Join(dir, "split"), "")
	gittest.Run(t, dir, "add", "--force", "--all")
	gittest.Run(t, dir, "update-index", "--add", "--cacheinfo", "160000,1111111111111111111111111111111111111111,submodule")
	gittest.Run(t, dir, "commit", "--quiet", "--message=more")
	gittest.Write(t, filepath.Join(dir, "submodule/stray"), "")
	for _, p := range []string{"deleted", "gone", "split"} {
		if err := os.RemoveAll(filepath.Join(dir, p)); err != nil {
			t.Fatal(err)
		}
	}
	outside := filepath.Join(t.TempDir(), "secret")
	gittest.Write(t, outside, "secret")
	for name, target := range map[string]string{"link": outside, "gone": filepath.Dir(outside), "inner": "n"} {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	gittest.Write(t, filepath.Join(dir, "a.log"), "")
	gittest.Write(t, filepath.Join(dir, "build/out"), "")
	gittest.Write(t, filepath.Join(dir, "new/ü\"x"), "new")
	gittest.Write(t, filepath.Join(dir, "run.sh"), "")
	gittest.Write(t, filepath.Join(dir, "split.txt"), "") // sorts between the replaced file and the directory's content
	gittest.Write(t, filepath.Join(dir, "split/deep/part"), "")
	gittest.Write(t, filepath.Join(dir, "n"), "changed\n")
	if err := os.Chmod(filepath.Join(dir, "run.sh"), 0o755); err != nil {
		t.Fatal(err)
	}
	gittest.Run(t, ".", "init", "--quiet", filepath.Join(dir, "nested"))
	gittest.Write(t, filepath.Join(dir, "nested/file"), "")
	link := fs.ModeSymlink | 0o777
	return dir, map[string]fs.FileMode{
		".gitignore": 0o644, "dir/stable": 0o644, "gone": link, "inner": link, "link": link, "n": 0o644,
		"new/ü\"x": 0o644, "run.sh": 0o755, "split.txt": 0o644, "split/deep/part": 0o644, "submodule": fs.ModeIrregular, "tracked.log": 0o644,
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
	for _, f := range w.Files() {
		got[f.Path] = f.Mode
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	if data, err := w.ReadFile("n"); err != nil || string(data) != "changed\n" {
		t.Errorf("n = %q, %v", data, err)
	}
	if _, err := w.ReadFile("split/deep/part"); err != nil {
		t.Errorf("a file below a directory that replaced a tracked file: %v", err)
	}
	if info, err := clone.Stat(w, "n"); err != nil || info.Size() != 8 {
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
	dir, want := messyClone(t)
	s := storetest.Open(t, gitstate.Options{Workspace: dir})
	checkWorktree(t, s, want)
}

func TestIgnoredPaths(t *testing.T) {
	t.Parallel()
	dir, _ := messyClone(t)
	gittest.Write(t, filepath.Join(dir, ".gitignore"), "*.log\nenv*/\n!kept.log\n")
	s := storetest.Open(t, gitstate.Options{Workspace: dir})
	paths := []string{"tracked.log", "kept.log", "new.log", "new.yaml", "deployment/environments/dev/a.yaml"}
	want := []clone.IgnoredPath{{Path: "new.log", Rule: ".gitignore:1: *.log"}, {Path: paths[4], Rule: ".gitignore:2: env*/"}}
	got, err := s.Clone.Ignored(t.Context(), paths)
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("with Git: %v (-want +got):\n%s", err, diff)
	}
	got, err = clone.IgnoredWithoutGit(s.Clone, paths)
	if diff := cmp.Diff([]clone.IgnoredPath{{Path: "new.log"}, {Path: paths[4]}}, got); diff != "" || err != nil {
		t.Errorf("without Git: %v (-want +got):\n%s", err, diff)
	}
	if got, err := s.Clone.Ignored(t.Context(), []string{"new.yaml"}); got != nil || err != nil {
		t.Errorf("want no path and no error, got %v and %v", got, err)
	}
}

func TestWorktreeListWithoutGit(t *testing.T) {
	t.Parallel()
	dir, want := messyClone(t)
	s := storetest.Open(t, gitstate.Options{Workspace: dir})
	paths, err := clone.ListFilesWithoutGit(s.Clone, t.Context())
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]bool{}
	for _, p := range paths {
		got[p] = true
	}
	wantPaths := map[string]bool{"deleted": true, "gone/below": true, "split": true} // tracked; left out later, as they are gone
	for p := range want {
		wantPaths[p] = true
	}
	if diff := cmp.Diff(wantPaths, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
