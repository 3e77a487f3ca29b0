package gitstate_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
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

// A run that is cancelled in the middle of a push to a path leaves no lock: the push is carried to its end.
func TestCancelledPushLeavesNoLock(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	storetest.Publish(t, s, "b", "first", map[string]string{"a": "1"})
	storetest.Hook(t, remote, "reference-transaction", `test "$1" = prepared || exit 0; touch begun
i=0
until test -e cancelled; do test $i -lt 3000 || exit 1; i=$((i+1)); sleep 0.1; done
sleep 0.5 # time for the cancellation to take effect`)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan error, 1)
	go func() {
		_, err := s.Queue.Update(ctx, "b", storetest.Put("second", map[string]string{"a": "2"}))
		done <- err
	}()
	hosttest.Await(t, "the hook to start", func() bool {
		_, err := os.Stat(filepath.Join(remote, "begun"))
		return err == nil
	})
	cancel()
	gittest.Write(t, filepath.Join(remote, "cancelled"), "")
	if err := <-done; err != nil {
		t.Errorf("the push was carried to its end, but the update says %v", err)
	}
	if got := gittest.Run(t, remote, "log", "-1", "--format=%s", "b"); got != "second" {
		t.Errorf("b is at %q", got)
	}
	if left, err := filepath.Glob(filepath.Join(remote, "refs", "heads", "*.lock")); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v %v", left, err)
	}
}
