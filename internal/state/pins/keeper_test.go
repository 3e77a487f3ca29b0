package pins

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// newKeeper returns the Keeper of the desired branch prod on a remote.
func newKeeper(t *testing.T, remote string) *Keeper {
	t.Helper()
	store, err := gitstate.Open(t.Context(), gitstate.Options{RemoteURL: remote})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	return &Keeper{Store: store, Environment: "prod", Desired: "prod", Now: time.Now}
}

// commitOn adds an empty commit to the remote as a branch, and returns it.
func commitOn(t *testing.T, remote, branch string, parents ...string) string {
	t.Helper()
	args := []string{"commit-tree", "-m", branch, gittest.Input(t, remote, "", "mktree")}
	for _, parent := range parents {
		args = append(args, "-p", parent)
	}
	revision := gittest.Run(t, remote, args...)
	gittest.Run(t, remote, "branch", "--force", branch, revision)
	return revision
}

func TestPinAtAnotherCommitIsAConflict(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	source := commitOn(t, remote, "source")
	pin := Pin{Name: "stack-templates/prod/service/" + source, Revision: source}
	if _, err := newKeeper(t, remote).ForPublication(t.Context(), "prod", commit(1), []Pin{pin}); err != nil {
		t.Fatal(err)
	}
	commitOn(t, remote, Pins+pin.Name)
	_, err := newKeeper(t, remote).ForPublication(t.Context(), "prod", commit(1), []Pin{pin})
	if !errors.As(err, new(*ConflictError)) {
		t.Errorf("want a conflict, got %v", err)
	}
}

func TestCleanupOfAnOutdatedHeadDoesNothing(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"Complete", "Tidy"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			remote := gittest.Bare(t)
			source, old := commitOn(t, remote, "source"), commitOn(t, remote, "prod")
			head := commitOn(t, remote, "prod", old)
			pin := Pin{Name: "stack-templates/prod/service/" + source, Revision: source}
			for _, at := range []string{old, head} {
				keeper := newKeeper(t, remote)
				cleanup := keeper.Tidy
				if name == "Complete" {
					cleanup = keeper.Complete
				}
				if err := cleanup(t.Context(), at, []Pin{pin}); err != nil {
					t.Fatal(err)
				}
				if want, got := at == head, strings.Contains(gittest.Run(t, remote, "branch"), Pins+pin.Name); got != want {
					t.Errorf("at %s: want a pin: %t, got %t", at, want, got)
				}
			}
		})
	}
}

func TestOnlyAMergeableCandidateKeepsItsPins(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	old := commitOn(t, remote, "prod")
	head := commitOn(t, remote, "prod", old)
	refs := map[string]string{"open": commitOn(t, remote, "open", head), "outdated": commitOn(t, remote, "outdated", old)}
	keeper := newKeeper(t, remote)
	for _, tt := range []struct {
		name  string
		owner owner
		want  bool
	}{
		{"it is based on the head", owner{branch: "open", revision: refs["open"]}, true},
		{"the desired branch has moved on", owner{branch: "outdated", revision: refs["outdated"]}, false},
		{"its branch is deleted", owner{branch: "closed", revision: refs["open"]}, false},
	} {
		if got, err := keeper.alive(t.Context(), refs, head, tt.owner); err != nil || got != tt.want {
			t.Errorf("%s: want %t, got %t and %v", tt.name, tt.want, got, err)
		}
	}
}
