package gitstate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

func TestIsAncestorDeepensPrivately(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	remote, ids := storetest.SourceRemote(t, 80)
	side := gittest.Run(t, remote, "commit-tree", "-m", "side", "-p", ids[40], ids[3]+"^{tree}")
	gittest.Run(t, remote, "update-ref", "refs/heads/side", side)
	for name, config := range map[string]map[string]string{
		"server gives any commit, without files": {"uploadpack.allowReachableSHA1InWant": "true", "uploadpack.allowFilter": "true"},
		"server gives any commit":                {"uploadpack.allowReachableSHA1InWant": "true", "uploadpack.allowFilter": "false"},
		"server gives heads only":                {"uploadpack.allowReachableSHA1InWant": "false", "uploadpack.allowFilter": "false"},
	} {
		for key, value := range config {
			gittest.Run(t, remote, "config", key, value)
		}
		for _, c := range []struct {
			title                string
			ancestor, descendant string
			want                 bool
		}{
			{"itself", ids[79], ids[79], true},
			{"near", ids[70], ids[79], true},
			{"root", ids[0], ids[79], true},
			{"reversed", ids[79], ids[70], false},
			{"side branch", side, ids[79], false},
			{"of side branch", ids[40], side, true},
			{"not of side branch", ids[41], side, false},
			{"unknown commit", strings.Repeat("ab", 20), ids[79], false},
		} {
			// From a shallow clone, and from nothing.
			for place, s := range map[string]*storetest.Store{
				"clone":  storetest.Open(t, gitstate.Options{Workspace: storetest.ShallowClone(t, remote)}),
				"remote": storetest.Open(t, gitstate.Options{RemoteURL: remote}),
			} {
				if got, err := s.History.IsAncestor(ctx, c.ancestor, c.descendant); err != nil || got != c.want {
					t.Errorf("%s, %s, %s: IsAncestor = %v, %v; want %v", name, place, c.title, got, err, c.want)
				}
			}
		}
	}
}

// A commit that was pushed after the last look at the remote is there too.
func TestIsOnRemoteLooksAgain(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 3)
	next := gittest.Run(t, remote, "commit-tree", "-m", "next", "-p", ids[2], ids[2]+"^{tree}")
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	onRemote := func(revision string) bool {
		t.Helper()
		on, err := s.History.IsOnRemote(t.Context(), revision, func(branch string) bool { return branch == "ours" })
		if err != nil {
			t.Fatal(err)
		}
		return on
	}
	gittest.Run(t, remote, "update-ref", "refs/heads/ours", next)
	if !onRemote(ids[0]) || onRemote(next) {
		t.Errorf("want the first commit on the remote and the next one not: %t, %t", onRemote(ids[0]), onRemote(next))
	}
	gittest.Run(t, remote, "update-ref", "refs/heads/main", next)
	if !onRemote(next) {
		t.Error("the next commit is on main by now")
	}
}

func TestFilesAreReadAfterDeepening(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	remote, ids := storetest.SourceRemote(t, 4)
	gittest.Run(t, remote, "config", "uploadpack.allowFilter", "true")
	gittest.Run(t, remote, "config", "uploadpack.allowReachableSHA1InWant", "true")
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	if ok, err := s.History.IsAncestor(ctx, ids[0], ids[3]); err != nil || !ok {
		t.Fatalf("IsAncestor = %v, %v", ok, err)
	}
	snapshot, err := s.SourceSnapshot(ctx, ids[1]) // so far known as a commit without files
	if err != nil {
		t.Fatal(err)
	}
	if data, err := snapshot.ReadFile("n"); err != nil || string(data) != "1\n" {
		t.Errorf("n = %q, %v", data, err)
	}
	if data, err := storetest.Fetch(t, s, "main").ReadFile("n"); err != nil || string(data) != "3\n" {
		t.Errorf("n of main = %q, %v", data, err)
	}
}

func TestIsAncestorWithoutAnswer(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 2)
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	if _, err := s.History.IsAncestor(t.Context(), ids[0], strings.Repeat("cd", 20)); err == nil {
		t.Error("descendant unknown to everybody: want an error")
	}
	if _, err := s.History.IsAncestor(t.Context(), "main", ids[0]); err == nil {
		t.Error("no full id: want an error")
	}
}

func TestIsAncestorDoesNotTrustDates(t *testing.T) {
	t.Parallel()
	parents := [][]int{{}, {0}, {1}, {1}, {3}, {2, 4}}
	histories := []string{"0", "01", "012", "013", "0134", "012345"}
	for name, dates := range map[string][]int{
		"equal": {1, 1, 1, 1, 1, 1}, "reversed": {6, 5, 4, 3, 2, 1}, "skewed": {2, 3, 9, 1, 5, 6},
	} {
		remote := gittest.Bare(t)
		tree := gittest.Input(t, remote, "", "mktree")
		var ids []string
		for i, date := range dates {
			lines := []string{"tree " + tree}
			for _, parent := range parents[i] {
				lines = append(lines, "parent "+ids[parent])
			}
			who := fmt.Sprintf("Ada <ada@example.com> %d +0000", date)
			lines = append(lines, "author "+who, "committer "+who, "", fmt.Sprintln(i))
			ids = append(ids, gittest.Input(t, remote, strings.Join(lines, "\n"), "hash-object", "-w", "-t", "commit", "--stdin"))
		}
		gittest.Run(t, remote, "update-ref", "refs/heads/main", ids[5])
		for _, anyCommit := range []bool{true, false} {
			s, _ := openCounting(t, remote, anyCommit)
			for d, descendant := range ids {
				for a, ancestor := range slices.Backward(ids) {
					want := strings.Contains(histories[d], fmt.Sprint(a))
					if got, err := s.History.IsAncestor(t.Context(), ancestor, descendant); got != want || err != nil {
						t.Errorf("%s dates, any commit %t: %d before %d: want %t, got %t, %v", name, anyCommit, a, d, want, got, err)
					}
				}
			}
		}
	}
}

func TestIsAncestorFetchesALongHistoryOnce(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 4600)
	s, downloads := openCounting(t, remote, true)
	s.Remote.Prefetch(t.Context(), ids[100:101])
	downloads.Store(0)
	for _, newer := range slices.Backward(ids[4597:]) {
		if got, err := s.History.IsAncestor(t.Context(), newer, ids[100]); got || err != nil {
			t.Fatalf("want false, got %t, %v", got, err)
		}
	}
	if got := downloads.Load(); got > 3 {
		t.Errorf("want at most 3 downloads, got %d", got)
	}
}
