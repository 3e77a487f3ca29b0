package gitstate_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

func TestResolveFindsNamesThatAShallowCloneLacks(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 4)
	gittest.Run(t, remote, "tag", "-a", "-m", "v1", "v1", ids[0])
	gittest.Run(t, remote, "branch", "v1", ids[1])
	gittest.Run(t, remote, "branch", "fix/orders", ids[2])
	gittest.Run(t, remote, "update-ref", "refs/pull/7/head", ids[1])
	clone := t.TempDir()
	gittest.Run(t, clone, "clone", "--quiet", "--depth=1", "--no-tags", "--branch=main", "file://"+remote, ".")
	s := storetest.Open(t, gitstate.Options{Workspace: clone})

	for name, want := range map[string]string{
		"v1": ids[0], "refs/tags/v1": ids[0], "refs/heads/v1": ids[1], "fix/orders": ids[2], "origin/fix/orders": ids[2],
		"v2": "", "refs/pull/7/head": "", "pull/7/head": "", "refs/remotes/origin/fix/orders": "",
	} {
		if got, err := s.Resolve(t.Context(), name); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: want %q, got %q, %v", name, want, got, err)
		}
	}

	gittest.Run(t, remote, "branch", "--force", "fix/orders", ids[3])
	if got, err := s.Resolve(t.Context(), "fix/orders"); got != ids[2] {
		t.Errorf("after the branch moved: want the first answer %s, got %q, %v", ids[2], got, err)
	}
	if _, known := s.Known(t.Context(), "refs/heads/v1"); known {
		t.Error("Known found a branch that the clone lacks")
	}
	if got, err := storetest.Open(t, gitstate.Options{Workspace: clone, Offline: true}).Resolve(t.Context(), "v1"); err == nil {
		t.Errorf("offline: want an error, got %s", got)
	}
}
