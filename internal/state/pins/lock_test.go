package pins

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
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

// Whatever the format, a publication and the cleanup after a merge both retain their commit on a server without force pushes.
func TestALockAdvancesWithoutAForcePush(t *testing.T) {
	t.Parallel()
	const hook = `#!/bin/sh
case "$2 $3" in *0000000000*) exit 0 ;; esac
git merge-base --is-ancestor "$2" "$3" || { echo 'non-fast-forward pushes are not allowed'; exit 1; }
`
	for _, c := range []struct {
		name                   string
		lockOnly, stack, hooks bool
	}{
		{name: "direct Units", lockOnly: true},
		{name: "direct Units and a hook", lockOnly: true, hooks: true},
		{name: "a Stack", lockOnly: true, stack: true},
		{name: "a Stack with pins", stack: true},
		{name: "a Stack with pins and a hook", stack: true, hooks: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			remote := gittest.Bare(t)
			if c.hooks {
				hooks := t.TempDir()
				gittest.Program(t, filepath.Join(hooks, "update"), hook)
				gittest.Run(t, remote, "config", "core.hooksPath", hooks)
			} else {
				gittest.Run(t, remote, "config", "receive.denyNonFastForwards", "true")
			}
			store, err := gitstate.Open(t.Context(), gitstate.Options{RemoteURL: remote})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = store.Close() })
			keeper := &Keeper{Store: store, Environment: "prod", Desired: "prod", LockOnly: c.lockOnly, Now: time.Now}
			var required []Pin
			queue := push.NewQueue(store, 0)
			store.Publisher.SetAdditionalRefs("prod", func(ctx context.Context, head *gitstate.Snapshot) (gitstate.AdditionalRefs, error) {
				return keeper.ForPublication(ctx, "prod", head.Revision(), required)
			})

			for _, release := range []string{"first", "second", "third", "merged"} {
				source := gittest.Run(t, remote, "commit-tree", "-m", release, gittest.Input(t, remote, "", "mktree"))
				gittest.Run(t, remote, "branch", "--force", "main", source)
				keeper.Sources = Sources{"app": source}
				if c.stack {
					required = []Pin{{Name: "stack-templates/prod/app/" + source, Revision: source}}
				}
				heads, err := store.Remote.Fetch(t.Context(), "prod")
				if err != nil {
					t.Fatal(err)
				}
				if release == "merged" {
					err = keeper.Tidy(t.Context(), heads["prod"].Revision(), required)
				} else {
					_, err = queue.Update(t.Context(), "prod", func(*gitstate.Snapshot) ([]push.Change, error) {
						return []push.Change{{Message: release, Edits: []gitstate.Edit{{Path: "release", Content: []byte(release)}}}}, nil
					})
				}
				if err != nil {
					t.Fatalf("%s: %v", release, err)
				}
				if gittest.Run(t, remote, "for-each-ref", "--contains", source, "refs/heads/gitopsctr") == "" {
					t.Errorf("%s: nothing retains the source commit", release)
				}
			}
		})
	}
}
