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

// A commit of another repository comes with its own credentials, and the remote can keep it; later ones bring only what is new.
func TestExternalRepositoryIsReadWithItsOwnToken(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	other, ids := storetest.SourceRemote(t, 5)
	gittest.Run(t, other, "branch", "old", ids[3])
	gittest.Run(t, other, "tag", "-a", "-m", "tagged", "v1", ids[2])
	var sent atomic.Int64
	url := serve(t, other, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		counting := &countingWriter{ResponseWriter: w, n: &sent}
		next.ServeHTTP(counting, r)
	})
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote, ExternalCredentials: tokenFor(url)})
	storetest.Publish(t, s, "b", "one", map[string]string{"f": "1"})
	x, err := s.Externals.Open(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	for revision, want := range map[string]string{"main": ids[4], "HEAD": ids[4], "v1": ids[2], "refs/heads/old": ids[3], ids[0]: ids[0]} {
		if got, err := x.Resolve(t.Context(), revision); got != want || err != nil {
			t.Errorf("%s: want %s, got %s, %v", revision, want, got, err)
		}
	}
	var missing *gitstate.MissingRevisionError
	if _, err := x.Resolve(t.Context(), ids[0][:7]); !errors.As(err, &missing) {
		t.Errorf("an abbreviated id: %v", err)
	}
	if _, err := x.Commit(t.Context(), strings.Repeat("1", 40)); !errors.As(err, &missing) {
		t.Errorf("a commit that nobody has: %v", err)
	}
	keep := func(revision, pin string, known ...string) {
		t.Helper()
		if c, err := x.Commit(t.Context(), revision, known...); err != nil || c.Revision() != revision {
			t.Fatalf("%s: %v, %v", revision, c, err)
		}
		if ok, err := s.EnsurePushable(t.Context(), revision); !ok || err != nil {
			t.Fatalf("secure %s: %t, %v", revision, ok, err)
		}
		if err := s.Publisher.Push(t.Context(), []gitstate.RefUpdate{{Ref: pin, New: revision}}); err != nil {
			t.Fatal(err)
		}
		gittest.Run(t, remote, "fsck", "--strict", "--full")
	}
	keep(ids[2], "pins/first")
	keep(ids[4], "pins/second", ids[2])
	if got := gittest.Run(t, remote, "rev-list", "--count", "pins/second"); got != "5" {
		t.Errorf("the remote has %s commits of the history, want 5", got)
	}
	before := sent.Load()
	again := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	if _, err := again.Remote.Heads(t.Context(), ""); err != nil {
		t.Fatal(err)
	}
	y, err := again.Externals.Open(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := y.Commit(t.Context(), ids[4]); err != nil || sent.Load() != before {
		t.Errorf("a commit that the remote keeps: %v, and %d bytes of the other repository", err, sent.Load()-before)
	}
	var refused *transport.FetchError
	if _, err := y.Resolve(t.Context(), "main"); !errors.As(err, &refused) || refused.Kind != transport.Auth || strings.Contains(err.Error(), canary) {
		t.Errorf("without a token: %v", err)
	}
}

type countingWriter struct {
	http.ResponseWriter
	n *atomic.Int64
}

func (w *countingWriter) Write(p []byte) (int, error) {
	w.n.Add(int64(len(p)))
	return w.ResponseWriter.Write(p)
}

// A commit whose pin is lost is taken from where it came from.
func TestLostCommitIsFoundExternalRepository(t *testing.T) {
	t.Parallel()
	other, ids := storetest.SourceRemote(t, 2)
	s := storetest.Open(t, gitstate.Options{RemoteURL: gittest.Bare(t)})
	if _, err := s.SourceSnapshot(t.Context(), ids[1]); err == nil {
		t.Fatal("it is there already")
	}
	s.Externals.SetSourceRepositories(func(string) []string { return []string{"file://" + other} })
	if c, err := s.SourceSnapshot(t.Context(), ids[1]); err != nil || c.Revision() != ids[1] {
		t.Errorf("got %v, %v", c, err)
	}
	if ok, err := s.EnsurePushable(t.Context(), ids[1]); !ok || err != nil {
		t.Errorf("secure: %t, %v", ok, err)
	}
}
