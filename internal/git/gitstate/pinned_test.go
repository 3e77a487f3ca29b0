package gitstate_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A branch that build looked at moves when the server has begun to take the push: neither is published on the old sight.
func TestPinnedBranchDoesNotMoveDuringAPush(t *testing.T) {
	t.Parallel()
	for name, atomic := range map[string]bool{"atomic": true, "a server without atomic pushes looks when it begins": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			remote := gittest.Bare(t)
			s := open(t, gitstate.Options{RemoteURL: remote})
			publish(t, s, "desired", "first", map[string]string{"unit": "1"})
			publish(t, s, "leases", "first", map[string]string{"mark": ""})
			other := publish(t, open(t, gitstate.Options{RemoteURL: remote}), "taken", "taken", map[string]string{"unit": "held"}).After.Revision()
			if !atomic {
				gittest.Run(t, remote, "config", "receive.advertiseAtomic", "false")
			}
			hook(t, remote, "pre-receive", "unset GIT_QUARANTINE_PATH GIT_OBJECT_DIRECTORY GIT_ALTERNATE_OBJECT_DIRECTORIES; test -e once || git update-ref refs/heads/leases "+other+"; touch once")
			var saw []string
			r, err := s.Publisher.UpdatePinned(t.Context(), "desired", []string{"leases"}, func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]gitstate.Change, error) {
				saw = append(saw, strings.TrimSpace(heads["leases"].Subject()))
				if slices.Contains(saw, "taken") {
					return nil, nil
				}
				return []gitstate.Change{{Message: "second", Edits: edits(map[string]string{"unit": "2"})}}, nil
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
	s := open(t, gitstate.Options{RemoteURL: remote})
	build := func(text string) func(*gitstate.Snapshot, map[string]*gitstate.Snapshot) ([]gitstate.Change, error) {
		return func(*gitstate.Snapshot, map[string]*gitstate.Snapshot) ([]gitstate.Change, error) {
			return []gitstate.Change{{Message: text, Edits: edits(map[string]string{"unit": text})}}, nil
		}
	}
	if _, err := s.Publisher.UpdatePinned(t.Context(), "desired", []string{"leases"}, build("one")); err != nil {
		t.Fatal(err)
	}
	at := publish(t, s, "leases", "first", map[string]string{"mark": ""}).After.Revision()
	for _, text := range []string{"two", "three"} {
		if _, err := s.Publisher.UpdatePinned(t.Context(), "desired", []string{"leases"}, build(text)); err != nil {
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
