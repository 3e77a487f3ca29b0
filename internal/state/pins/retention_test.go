package pins

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// The clone has the commit "fix" in every row. Before the publication there is no lock, as after an upgrade or a purge.
func TestALockDoesNotRestoreADroppedCommit(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, before, after              string
		stack, onRemote, headsOnly, want bool
	}{
		{name: "a direct Unit's commit", before: "main", after: "fix", onRemote: true, want: true},
		{name: "a replaced commit", before: "fix", after: "main", onRemote: true, want: true},
		{name: "a replaced commit, heads only", before: "fix", after: "main", onRemote: true, headsOnly: true, want: true},
		{name: "a Stack's commit", before: "fix", after: "fix", stack: true, onRemote: true, want: true},
		{name: "a Stack's new and unpushed commit", before: "main", after: "fix", stack: true, want: true},
		{name: "a direct Unit's dropped commit", before: "fix", after: "fix"},
		{name: "a replaced and dropped commit", before: "fix", after: "main"},
		{name: "a replaced and dropped commit, heads only", before: "fix", after: "main", headsOnly: true},
		{name: "a Stack's dropped commit", before: "fix", after: "fix", stack: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			remote, clone := gittest.Bare(t), t.TempDir()
			gittest.Run(t, remote, "config", "uploadpack.allowAnySHA1InWant", strconv.FormatBool(!c.headsOnly))
			gittest.Clone(t, clone, remote)
			commits := map[string]string{}
			for _, name := range []string{"main", "fix", "later"} {
				gittest.Commit(t, clone, name)
				commits[name] = gittest.Run(t, clone, "rev-parse", "HEAD")
			}
			gittest.Run(t, clone, "push", "origin", commits["main"]+":refs/heads/prod")
			if c.onRemote {
				gittest.Run(t, clone, "push", "origin", "HEAD")
			}
			store, err := gitstate.Open(t.Context(), gitstate.Options{Workspace: clone})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = store.Close() })

			keeper := &Keeper{Store: store, Environment: "prod", Desired: "prod", LockOnly: true, Now: time.Now,
				Sources:   Sources{"app": commits[c.after]},
				SourcesAt: func(context.Context, string) (Sources, error) { return Sources{"app": commits[c.before]}, nil }}
			var required []Pin
			if c.stack {
				required = []Pin{{Name: "app", Revision: commits[c.after]}}
			}
			refs, err := keeper.ForPublication(t.Context(), "prod", commit(1), required)
			if err != nil {
				t.Fatal(err)
			}
			if err := store.Publisher.Push(t.Context(), refs.Updates); err != nil {
				t.Fatal(err)
			}
			if err := keeper.Tidy(t.Context(), commits["main"], required); err != nil {
				t.Fatal(err)
			}
			if got := strings.Contains(gittest.Run(t, remote, "rev-list", LockRef("prod")), commits["fix"]); got != c.want {
				t.Errorf("want the commit retained: %v, got %v", c.want, got)
			}
		})
	}
}
