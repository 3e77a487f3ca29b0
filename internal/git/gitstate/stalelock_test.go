package gitstate_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A lock that a crash left in a path remote is named at once, with the file to remove; a fresh one is waited for.
func TestStaleLockIsNamed(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	storetest.Publish(t, s, "b", "first", map[string]string{"a": "1"})
	lock := filepath.Join(remote, "refs", "heads", "b.lock")
	gittest.Write(t, lock, "")
	old := time.Now().Add(-time.Hour)
	if err := os.Chtimes(lock, old, old); err != nil {
		t.Fatal(err)
	}
	_, err := s.Queue.Update(t.Context(), "b", storetest.Put("second", map[string]string{"a": "2"}))
	var push *transport.PushError
	if !errors.As(err, &push) || push.Kind != transport.Locked || !strings.Contains(push.Fix, "remove the stale lock: ") || !strings.Contains(push.Fix, "b.lock, which is 1h0m") {
		t.Fatalf("want the lock named, got %v", err)
	}
	// Behind a server its age cannot be seen: it is named once it has been in the way for a while.
	url := serve(t, remote, nil)
	_, err = storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url), Retry: gitstate.Retry{Races: 2}}).Queue.Update(t.Context(), "b", storetest.Put("second", map[string]string{"a": "2"}))
	if !errors.As(err, &push) || !strings.Contains(push.Fix, "remove the stale lock on the server: ") || !strings.HasSuffix(push.Fix, "b.lock") {
		t.Errorf("behind a server: want the lock named, got %v", err)
	}
	if err := os.Chtimes(lock, time.Now(), time.Now()); err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(300*time.Millisecond, func() { _ = os.Remove(lock) })
	if _, err := s.Queue.Update(t.Context(), "b", storetest.Put("second", map[string]string{"a": "2"})); err != nil {
		t.Errorf("a lock that went away: %v", err)
	}
}
