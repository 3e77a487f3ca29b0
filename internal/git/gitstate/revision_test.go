package gitstate_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

func TestEachStoreResolvesHeadOnce(t *testing.T) {
	t.Parallel()
	clone := t.TempDir()
	gittest.Clone(t, clone, gittest.Bare(t))
	commit := func(message string) string {
		gittest.Commit(t, clone, message)
		return gittest.Run(t, clone, "rev-parse", "HEAD")
	}
	wantHead := func(s *storetest.Store, want string) {
		t.Helper()
		if got, err := s.Resolve(t.Context(), "HEAD"); err != nil || got != want {
			t.Errorf("HEAD: want %s, got %s, %v", want, got, err)
		}
	}

	first := commit("first")
	running := storetest.Open(t, gitstate.Options{Workspace: clone})
	wantHead(running, first)

	second := commit("second")
	wantHead(running, first)
	wantHead(storetest.Open(t, gitstate.Options{Workspace: clone}), second)
}

func TestKnownBranchAgreesWithKnown(t *testing.T) {
	t.Parallel()
	clone := t.TempDir()
	gittest.Clone(t, clone, gittest.Bare(t))
	gittest.Commit(t, clone, "first")
	gittest.Run(t, clone, "branch", "packed/topic")
	gittest.Run(t, clone, "pack-refs", "--all")
	gittest.Commit(t, clone, "second")
	gittest.Run(t, clone, "update-ref", "refs/remotes/origin/main", "HEAD")
	gittest.Run(t, clone, "symbolic-ref", "refs/remotes/origin/HEAD", "refs/remotes/origin/main")
	gittest.Run(t, clone, "tag", "only-a-tag")
	s := storetest.Open(t, gitstate.Options{Workspace: clone})
	for ref, exists := range map[string]bool{
		"refs/heads/packed/topic": true, "refs/remotes/origin/main": true, "refs/remotes/origin/HEAD": true,
		"refs/heads/packed": false, "refs/heads/only-a-tag": false, "refs/remotes/other/main": false,
	} {
		want, _ := s.Known(t.Context(), ref)
		got, known := s.KnownBranch(t.Context(), ref)
		if known != exists || known && got.Revision() != want.Revision() {
			t.Errorf("%s: want %v (%t), got %v (%t)", ref, want, exists, got, known)
		}
	}
}
