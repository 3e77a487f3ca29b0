package push_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

func TestExtraNeverBlocksItsUpdate(t *testing.T) {
	t.Parallel()
	const moveSide = "unset GIT_QUARANTINE_PATH GIT_OBJECT_DIRECTORY GIT_ALTERNATE_OBJECT_DIRECTORIES; " +
		"git update-ref refs/heads/side $(git -c user.name=a -c user.email=a@example.com commit-tree -m theirs -p side side^{tree})"
	for name, test := range map[string]struct {
		hook            string
		locked, invalid bool
		published       bool
	}{
		"one push":             {published: true},
		"a lost race":          {hook: "test -e once || { " + moveSide + "; }; touch once", published: true},
		"every race is lost":   {hook: moveSide},
		"a hook refuses it":    {hook: "! grep -q refs/heads/side"},
		"its branch is locked": {locked: true},
		"it cannot be built":   {invalid: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			remote := gittest.Bare(t)
			s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
			storetest.Publish(t, s, "b", "first", map[string]string{"f": "1"})
			storetest.Publish(t, s, "side", "first", map[string]string{"f": "1"})
			if test.hook != "" {
				storetest.Hook(t, remote, "pre-receive", test.hook)
			}
			if test.locked {
				if err := os.WriteFile(filepath.Join(remote, "refs/heads/side.lock"), nil, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			second := func(current *gitstate.Snapshot, _ map[string]*gitstate.Snapshot) ([]push.Change, error) {
				return storetest.Put("second", map[string]string{"f": "2"})(current)
			}
			extra := &push.Extra{Ref: "side", Build: second}
			if test.invalid {
				extra.Build = func(*gitstate.Snapshot, map[string]*gitstate.Snapshot) ([]push.Change, error) {
					return nil, errors.New("unreadable")
				}
			}
			if _, err := s.Queue.UpdateWith(t.Context(), "b", nil, extra, second); err != nil {
				t.Fatal(err)
			}
			update, side := gittest.Run(t, remote, "show", "b:f"), gittest.Run(t, remote, "show", "side:f")
			if update != "2" || (side == "2") != test.published || extra.Published() != test.published {
				t.Errorf("want the update, and the extra = %t; got b at %s, side at %s, Published = %t", test.published, update, side, extra.Published())
			}
		})
	}
}

func TestExtraIsNotPublishedWithoutItsUpdate(t *testing.T) {
	t.Parallel()
	remote := gittest.Bare(t)
	s := storetest.Open(t, gitstate.Options{RemoteURL: remote})
	storetest.Publish(t, s, "b", "first", map[string]string{"f": "1"})
	storetest.Hook(t, remote, "update", `test "$1" != refs/heads/b`)
	second := func(current *gitstate.Snapshot, _ map[string]*gitstate.Snapshot) ([]push.Change, error) {
		return storetest.Put("second", map[string]string{"f": "2"})(current)
	}
	extra := &push.Extra{Ref: "side", Build: second}
	_, err := s.Queue.UpdateWith(t.Context(), "b", nil, extra, second)
	if side := gittest.Run(t, remote, "branch", "--list", "side"); err == nil || extra.Published() || side != "" {
		t.Errorf("want a refusal and no branch, got %v and %q", err, side)
	}
}
