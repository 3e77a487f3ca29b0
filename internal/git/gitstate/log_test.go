package gitstate_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// openCounting opens a shallow clone of a remote that serves any commit, or only tips. It counts the downloads.
func openCounting(t *testing.T, remote string, anyCommit bool) (*storetest.Store, *atomic.Int32) {
	t.Helper()
	gittest.Run(t, remote, "config", "uploadpack.allowAnySHA1InWant", fmt.Sprint(anyCommit))
	gittest.Run(t, remote, "config", "uploadpack.allowFilter", fmt.Sprint(anyCommit))
	downloads := new(atomic.Int32)
	url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPost {
			downloads.Add(1)
		}
		next.ServeHTTP(w, r)
	})
	return storetest.Open(t, gitstate.Options{Workspace: storetest.ShallowClone(t, remote), RemoteURL: url, Credentials: tokenFor(url)}), downloads
}

func TestLogFollowsFirstParentsAndFetchesOnce(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 100)
	side := gittest.Run(t, remote, "commit-tree", "-m", "side", "-p", ids[90], ids[3]+"^{tree}")
	merge := gittest.Run(t, remote, "commit-tree", "-m", "merge", "-p", ids[99], "-p", side, ids[99]+"^{tree}")
	gittest.Run(t, remote, "update-ref", "refs/heads/main", merge)
	want := []gitstate.LogEntry{{Revision: merge, Subject: "merge", Title: "merge", Parent: ids[99]}}
	for i := 99; i > 0; i-- {
		subject := fmt.Sprint("commit ", i)
		want = append(want, gitstate.LogEntry{Revision: ids[i], Subject: subject, Title: subject, Parent: ids[i-1], Paths: []string{"n"}})
	}
	for _, anyCommit := range []bool{true, false} {
		s, downloads := openCounting(t, remote, anyCommit)
		for _, limit := range []int{5, 1000, 1000} {
			var got []gitstate.LogEntry
			err := s.History.Log(t.Context(), merge, func(c gitstate.LogEntry) (bool, error) {
				got = append(got, c)
				return len(got) < limit, nil
			})
			if diff := cmp.Diff(want[:min(limit, len(want))], got); diff != "" || err != nil {
				t.Fatalf("any commit %t, limit %d: %v (-want +got):\n%s", anyCommit, limit, err, diff)
			}
		}
		if got := downloads.Load(); got != 2 {
			t.Errorf("any commit %t: want 2 downloads, got %d", anyCommit, got)
		}
	}
}

func TestChangesEndsAtAKnownHistoryOrContent(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 6)
	picked := gittest.Run(t, remote, "commit-tree", "-m", "picked", "-p", ids[1], ids[4]+"^{tree}")
	diverged := gittest.Run(t, remote, "commit-tree", "-m", "diverged", "-p", ids[2], ids[0]+"^{tree}")
	s, _ := openCounting(t, remote, true)
	s.Remote.Prefetch(t.Context(), []string{picked, diverged})
	for name, c := range map[string]struct {
		head, known, file string
		want              []string
	}{
		"an ancestor":   {ids[5], ids[3], "n", ids[4:]},
		"a descendant":  {ids[3], ids[5], "n", nil},
		"a fork":        {ids[5], diverged, "n", ids[3:]},
		"a cherry-pick": {ids[5], picked, "n", ids[5:]},
		"another file":  {ids[5], ids[0], "dir/stable", nil},
	} {
		var got []string
		err := s.Changes(t.Context(), c.head, []string{c.file}, []string{c.known}, func(e gitstate.LogEntry) (bool, error) {
			got = slices.Insert(got, 0, e.Revision)
			return true, nil
		})
		if !slices.Equal(c.want, got) || err != nil {
			t.Errorf("%s: want %v, got %v, %v", name, c.want, got, err)
		}
	}
}

func TestExpectedCommitsAreFetchedTogether(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 12)
	lost := strings.Repeat("ab", 20)
	for name, c := range map[string]struct {
		anyCommit, all bool
		extra          string
		want           int32
	}{
		"the first alone": {anyCommit: true, want: 2},
		"all at once":     {anyCommit: true, all: true, want: 1},
		"one is lost":     {anyCommit: true, all: true, extra: lost, want: 2},
		"only tips":       {all: true, extra: lost, want: 1},
	} {
		s, downloads := openCounting(t, remote, c.anyCommit)
		s.Remote.Expect(func() []string { return append([]string{c.extra}, ids...) })
		if c.all {
			s.Remote.ExpectAll()
		}
		for i, id := range ids {
			commit, err := s.SourceSnapshot(t.Context(), id)
			if err != nil || storetest.Contents(t, commit)["n"] != fmt.Sprintln(i) {
				t.Fatalf("%s: commit %d has other content, or %v", name, i, err)
			}
		}
		if got := downloads.Load(); got != c.want {
			t.Errorf("%s: want %d downloads, got %d", name, c.want, got)
		}
		if _, err := s.SourceSnapshot(t.Context(), lost); err == nil {
			t.Errorf("%s: want an error for the lost commit", name)
		}
	}
}
