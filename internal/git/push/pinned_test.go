package push_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// A branch that build looked at moves when the server has begun to take the push: neither is published on the old sight.
func TestPinnedBranchDoesNotMoveDuringAPush(t *testing.T) {
	t.Parallel()
	for name, atomic := range map[string]bool{"atomic": true, "a server without atomic pushes looks when it begins": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			remote := gittest.Bare(t)
			s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
			storetest.Publish(t, s, "desired", "first", map[string]string{"unit": "1"})
			storetest.Publish(t, s, "leases", "first", map[string]string{"mark": ""})
			other := storetest.Publish(t, storetest.Open(t, gitstate.Options{RemoteURL: remote}), "taken", "taken", map[string]string{"unit": "held"}).After.Revision()
			if !atomic {
				gittest.Run(t, remote, "config", "receive.advertiseAtomic", "false")
			}
			storetest.Hook(t, remote, "pre-receive", "unset GIT_QUARANTINE_PATH GIT_OBJECT_DIRECTORY GIT_ALTERNATE_OBJECT_DIRECTORIES; test -e once || git update-ref refs/heads/leases "+other+"; touch once")
			var saw []string
			r, err := s.Queue.UpdatePinned(t.Context(), "desired", []string{"leases"}, func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]push.Change, error) {
				saw = append(saw, strings.TrimSpace(heads["leases"].Subject()))
				if slices.Contains(saw, "taken") {
					return nil, nil
				}
				return []push.Change{{Message: "second", Edits: storetest.Edits(map[string]string{"unit": "2"})}}, nil
			})
			if err != nil {
				t.Fatal(err)
			}
			want, wantSaw := "first", []string{"first", "taken"}
			if !atomic {
				want, wantSaw = "second", []string{"first"}
			}
			if got := gittest.Run(t, remote, "log", "-1", "--format=%s", "desired"); got != want || !slices.Equal(saw, wantSaw) {
				t.Errorf("want desired at %q after seeing %q, got %q after %q (%+v)", want, wantSaw, got, saw, r)
			}
			if got := gittest.Run(t, remote, "rev-parse", "leases"); got != other {
				t.Errorf("leases was moved to %s", got)
			}
		})
	}
}

// A pin publishes nothing of its branch, and one that does not exist is no obstacle.
func TestPinsOfABranchThatStays(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	build := func(text string) func(*gitstate.Snapshot, map[string]*gitstate.Snapshot) ([]push.Change, error) {
		return func(*gitstate.Snapshot, map[string]*gitstate.Snapshot) ([]push.Change, error) {
			return []push.Change{{Message: text, Edits: storetest.Edits(map[string]string{"unit": text})}}, nil
		}
	}
	if _, err := s.Queue.UpdatePinned(t.Context(), "desired", []string{"leases"}, build("one")); err != nil {
		t.Fatal(err)
	}
	at := storetest.Publish(t, s, "leases", "first", map[string]string{"mark": ""}).After.Revision()
	for _, text := range []string{"two", "three"} {
		if _, err := s.Queue.UpdatePinned(t.Context(), "desired", []string{"leases"}, build(text)); err != nil {
			t.Fatal(err)
		}
	}
	if got := gittest.Run(t, remote, "log", "--format=%s", "desired"); got != "three\ntwo\none" {
		t.Errorf("history = %q", got)
	}
	if got := gittest.Run(t, remote, "rev-parse", "leases"); got != at {
		t.Errorf("leases was moved to %s", got)
	}
}
