package builder

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestALostCommitIsNoOutage(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	tree := gittest.Input(t, remote, "", "mktree")
	ours := gittest.Run(t, remote, "commit-tree", "-m", "ours", tree)
	next := gittest.Run(t, remote, "commit-tree", "-m", "next", "-p", ours, tree)
	gittest.Run(t, remote, "branch", "main", next)
	for _, c := range []struct {
		name, url, commit string
		lost, fails       bool
	}{
		{name: "a newer commit", url: remote, commit: next},
		{name: "a lost commit", url: remote, commit: strings.Repeat("ab", 20), lost: true},
		{name: "an unreadable remote", url: remote + "-gone", commit: next, fails: true},
	} {
		store, err := gitstate.Open(t.Context(), gitstate.Options{RemoteURL: c.url})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = store.Close() })
		r := &Reader{Store: store}
		if lost, err := r.isLost(t.Context(), c.commit); lost != c.lost || (err != nil) != c.fails {
			t.Errorf("%s: isLost = %v, %v", c.name, lost, err)
		}
	}
}
