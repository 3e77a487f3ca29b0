package pins

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestALockKeepsAParentThatTheServerDoesNotServe(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	empty := gittest.Input(t, remote, "", "mktree")
	blob := gittest.Input(t, remote, "fixed", "hash-object", "-w", "--stdin")
	fix := gittest.Run(t, remote, "commit-tree", "-m", "fix", gittest.Input(t, remote, "100644 blob "+blob+"\trelease\n", "mktree"))
	old := gittest.Run(t, remote, "commit-tree", "-m", "no longer required", empty)
	gittest.Run(t, remote, "branch", LockRef("prod"), gittest.Run(t, remote, "commit-tree", "-m", "lock", "-p", old, "-p", fix, empty))
	if err := os.Remove(filepath.Join(remote, "objects", blob[:2], blob[2:])); err != nil { // every download of the fix now fails
		t.Fatal(err)
	}
	store, err := gitstate.Open(t.Context(), gitstate.Options{RemoteURL: remote})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })

	keeper := &Keeper{Store: store, Environment: "prod", Desired: "prod", LockOnly: true}
	refs, err := keeper.ForPublication(t.Context(), "prod", commit(1), []Pin{{Name: "fix", Revision: fix}})
	if err != nil {
		t.Fatal(err)
	}
	if err := store.Publisher.Push(t.Context(), refs.Updates); err != nil {
		t.Fatal(err)
	}
	lock, _ := store.Stored(gittest.Run(t, remote, "rev-parse", LockRef("prod")))
	if got := lock.Parents(); !slices.Contains(got, fix) || slices.Contains(got, old) {
		t.Errorf("want the parent %s and not %s, got %v", fix, old, got)
	}
	if _, err := store.SourceSnapshot(t.Context(), fix); err == nil {
		t.Error("the server serves the commit, so the test proves nothing")
	}
}
