package gitstate_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestEachStoreResolvesHeadOnce(t *testing.T) {
	t.Parallel()
	clone := t.TempDir()
	gittest.Clone(t, clone, gittest.Bare(t))
	commit := func(message string) string {
		gittest.Commit(t, clone, message)
		return gittest.Run(t, clone, "rev-parse", "HEAD")
	}
	wantHead := func(s *gitstate.Store, want string) {
		t.Helper()
		if got, err := s.Resolve(t.Context(), "HEAD"); err != nil || got != want {
			t.Errorf("HEAD: want %s, got %s, %v", want, got, err)
		}
	}

	first := commit("first")
	running := open(t, gitstate.Options{Workspace: clone})
	wantHead(running, first)

	second := commit("second")
	wantHead(running, first)
	wantHead(open(t, gitstate.Options{Workspace: clone}), second)
}
