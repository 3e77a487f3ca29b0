package gitstate_test

import (
	"crypto/sha256"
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
