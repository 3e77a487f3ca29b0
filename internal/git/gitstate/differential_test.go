package gitstate_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// Every revision resolves as it does for Git. Without the Git binary it may also be refused, but never differs.
func TestRevisionsMatchGit(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 4)
	clone := t.TempDir()
	gittest.Run(t, "", "clone", "--quiet", remote, clone)
	merge := gittest.Run(t, clone, "commit-tree", "-m", "octopus", "-p", ids[3], "-p", ids[1], "-p", ids[2], "HEAD^{tree}")
	for _, command := range []string{
		"checkout -q -b feature --track origin/main", "reset -q --hard " + merge, "tag -am t v1 " + ids[2], "tag -am t nested v1",
		"branch both " + ids[1], "tag both " + ids[3], "branch config " + ids[2], "branch " + ids[3][:6] + " " + ids[1], "fetch -q",
	} {
		gittest.Run(t, clone, strings.Fields(command)...)
	}
	gitCommit := func(revision string) string {
		for _, suffix := range []string{"", "^{commit}"} {
			out, err := gittest.Anybody.Command(clone, "rev-parse", "--verify", "--quiet", revision+suffix).Output()
			if revision = strings.TrimSpace(string(out)); err != nil || len(revision) != len(merge) {
				return ""
			}
		}
		return revision
	}
	s := storetest.Open(t, gitstate.Options{Workspace: clone})
	names := []string{"", "HEAD", "@", "@{-1}", "FETCH_HEAD", "origin", "nested", "both", "config", "missing", ":/commit 1", ids[3][:6], merge[:9], merge}
	suffixes := []string{"", "~", "~2", "~9", "^0", "^3", "^4", "^2~", "^{}", "^{tree}", "^{/commit 1}", "@{upstream}", "@{1}", ":n", "..main", " x"}
	for _, name := range names {
		for _, suffix := range suffixes {
			revision := name + suffix
			want := gitCommit(revision)
			if got, err := s.Resolve(t.Context(), revision); want != got {
				t.Errorf("%q: want %q, got %q, %v", revision, want, got, err)
			}
			got, err := gitstate.ResolveWithoutGit(s.Store, revision)
			if required := want != "" && !strings.ContainsAny(revision, "{:"); err == nil && want != got || err != nil && required {
				t.Errorf("%q without Git: want %q, got %q, %v", revision, want, got, err)
			}
		}
	}
}

// A clone that "git fsck" accepts is read without the remote, however its objects are stored.
func TestObjectLayoutsMatchGit(t *testing.T) {
	t.Parallel()
	run := func(commands ...string) func(*testing.T, string) {
		return func(t *testing.T, clone string) {
			for _, command := range commands {
				gittest.Run(t, clone, strings.Fields(command)...)
			}
		}
	}
	for name, arrange := range map[string]func(*testing.T, string){
		"loose":            run(),
		"offset deltas":    run("repack -adfq"),
		"ref deltas":       run("-c repack.useDeltaBaseOffset=false repack -adfq"),
		"version 1 index":  run("-c pack.indexVersion=1 repack -adq"),
		"multi-pack index": run("repack -dq", "multi-pack-index write", "commit-graph write --reachable"),
		"git maintenance":  run("maintenance run --task=loose-objects", "prune-packed"),
		"alternate with another name": func(t *testing.T, clone string) {
			pool := filepath.Join(t.TempDir(), "pool")
			if err := os.Rename(filepath.Join(clone, ".git/objects"), pool); err != nil {
				t.Fatal(err)
			}
			gittest.Write(t, filepath.Join(clone, ".git/objects/info/alternates"), pool+"\n")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			clone := t.TempDir()
			gittest.Clone(t, clone, gittest.Bare(t))
			want := map[string]string{}
			for i := range 6 {
				path := fmt.Sprintf("dir %d/file%d", i%2, i)
				want[path] = strings.Repeat("a line that all files share\n", i*300)
				gittest.Write(t, filepath.Join(clone, path), want[path])
			}
			gittest.Commit(t, clone, "files")
			openedBefore := storetest.Open(t, gitstate.Options{Workspace: clone})
			if _, err := openedBefore.Resolve(t.Context(), "HEAD"); err != nil {
				t.Fatal(err)
			}
			arrange(t, clone)
			gittest.Run(t, clone, "fsck", "--strict")
			for _, s := range []*storetest.Store{openedBefore, storetest.Open(t, gitstate.Options{Workspace: clone})} {
				head, err := s.SourceSnapshot(t.Context(), gittest.Run(t, clone, "rev-parse", "HEAD"))
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, storetest.Contents(t, head)); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			}
		})
	}
}

func TestPushHistoryWithSubmodule(t *testing.T) {
	t.Parallel()
	remote, clone := gittest.Bare(t), t.TempDir()
	gittest.Clone(t, clone, remote)
	gittest.Run(t, clone, "update-index", "--add", "--cacheinfo", "160000,"+strings.Repeat("1", 40)+",theme")
	gittest.Run(t, clone, "commit", "--quiet", "--message=submodule")
	gittest.Write(t, filepath.Join(clone, "theme"), "now a file")
	gittest.Commit(t, clone, "file")
	head := gittest.Run(t, clone, "rev-parse", "HEAD")
	s := storetest.Open(t, gitstate.Options{Workspace: clone})
	if ok, err := s.EnsurePushable(t.Context(), head); !ok || err != nil {
		t.Fatalf("the commit cannot be pushed: %v", err)
	}
	if err := s.Publisher.Push(t.Context(), []gitstate.RefUpdate{{Ref: "main", New: head}}); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(gittest.Run(t, clone, "rev-list", "--objects", "main"), gittest.Run(t, remote, "rev-list", "--objects", "main")); diff != "" {
		t.Errorf("objects (-clone +remote):\n%s", diff)
	}
}

// Git's default server only serves the tips of refs. Recent history must still not download the old one.
func TestRecentHistoryLeavesOldCommitsOnServer(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 300)
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	visited := 0
	err := s.History.Walk(t.Context(), storetest.Fetch(t, s, "main").Revision(), func(*gitstate.Snapshot) (bool, error) {
		visited++
		return visited < 50, nil
	})
	if err != nil || visited != 50 {
		t.Fatalf("visited %d commits: %v", visited, err)
	}
	if s.History.AuthorOf(ids[0]) != "" {
		t.Error("the oldest commit was downloaded")
	}
}
