package gitstate_test

import (
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

func TestALostCommitIsNotAnOutage(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	remote, ids := storetest.SourceRemote(t, 2)
	lost := strings.Repeat("ab", 20)
	reads := map[string]func(*storetest.Store) error{
		"SourceSnapshot": func(s *storetest.Store) error { _, err := s.SourceSnapshot(ctx, lost); return err },
		"IsAncestor":     func(s *storetest.Store) error { _, err := s.History.IsAncestor(ctx, ids[0], lost); return err },
		"Header":         func(s *storetest.Store) error { _, err := s.History.Header(ctx, lost); return err },
		"Walk":           func(s *storetest.Store) error { return s.History.Walk(ctx, lost, nil) },
	}
	for _, c := range []struct {
		name, byID, url string
		outage          bool
	}{
		{name: "commits by ID", byID: "true", url: remote},
		{name: "commits by ID over HTTP", byID: "true", url: serve(t, remote, nil)},
		{name: "heads only", byID: "false", url: remote},
		{name: "hidden repository", byID: "true", url: serve(t, remote, nil) + "-hidden", outage: true},
	} {
		gittest.Run(t, remote, "config", "uploadpack.allowAnySHA1InWant", c.byID)
		for name, read := range reads {
			err := read(storetest.Open(t, gitstate.Options{RemoteURL: c.url, Credentials: tokenFor(c.url)}))
			if errors.Is(err, gitstate.ErrNoCommit) == c.outage || errors.As(err, new(*transport.FetchError)) != c.outage {
				t.Errorf("%s, %s: want an outage: %v, got %v", c.name, name, c.outage, err)
			}
		}
	}
}

func TestFetchReadsABranchThatIsReplacedMeanwhile(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 1)
	gittest.Run(t, remote, "config", "uploadpack.allowAnySHA1InWant", "false")
	gittest.Run(t, remote, "branch", "lock", gittest.Run(t, remote, "commit-tree", "-m", "old", "main^{tree}"))
	url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPost {
			if err := gittest.Anybody.Command(remote, "branch", "--force", "lock", "main").Run(); err != nil {
				t.Error(err)
			}
		}
		next.ServeHTTP(w, r)
	})
	s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)})
	if got := storetest.Fetch(t, s, "lock").Revision(); got != ids[0] {
		t.Errorf("want %s, got %s", ids[0], got)
	}
}

func TestIsOnRemoteSkipsAHeadThatIsGone(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 3)
	gittest.Run(t, remote, "config", "uploadpack.allowAnySHA1InWant", "true")
	gittest.Run(t, remote, "branch", "lock", gittest.Run(t, remote, "commit-tree", "-m", "old", "main^{tree}"))
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	storetest.Fetch(t, s, "main")
	gittest.Run(t, remote, "branch", "--force", "lock", "main")
	gittest.Run(t, remote, "prune")
	if on, err := s.History.IsOnRemote(t.Context(), ids[0], func(string) bool { return false }); !on || err != nil {
		t.Errorf("want true, got %v, %v", on, err)
	}
}

func TestALostCommitIsRequestedOnce(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 1)
	gittest.Run(t, remote, "config", "uploadpack.allowAnySHA1InWant", "true")
	var downloads atomic.Int32
	url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPost {
			downloads.Add(1)
		}
		next.ServeHTTP(w, r)
	})
	s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)})
	lost := strings.Repeat("ab", 20)
	_, first := s.History.IsAncestor(t.Context(), ids[0], lost)
	_, second := s.SourceSnapshot(t.Context(), lost)
	if first == nil || second == nil || downloads.Load() != 1 {
		t.Errorf("want two errors from one request, got %v and %v from %d", first, second, downloads.Load())
	}
}
