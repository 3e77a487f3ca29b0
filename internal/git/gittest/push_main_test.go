package gittest

import (
	"path/filepath"
	"testing"
)

func TestPushMainActsAsGit(t *testing.T) {
	t.Parallel()
	const refusal = "#!/bin/sh\nexit 1\n"
	for name, row := range map[string]struct {
		prepare          func(t *testing.T, clone, remote string)
		linked, accepted bool
	}{
		"one commit":  {linked: true, accepted: true, prepare: func(*testing.T, string, string) {}},
		"two commits": {accepted: true, prepare: func(t *testing.T, clone, _ string) { Commit(t, clone, "third") }},
		"a detached HEAD": {accepted: true, prepare: func(t *testing.T, clone, _ string) {
			Run(t, clone, "checkout", "--quiet", "--detach")
		}},
		"packed objects": {accepted: true, prepare: func(t *testing.T, clone, _ string) { Run(t, clone, "repack", "-adq") }},
		"a rewritten history": {prepare: func(t *testing.T, clone, _ string) {
			Run(t, clone, "checkout", "--quiet", "--orphan", "other")
			Commit(t, clone, "again")
		}},
		"a hook of the remote": {prepare: func(t *testing.T, _, remote string) {
			Program(t, filepath.Join(remote, "hooks/pre-receive"), refusal)
		}},
		"a hook of the clone": {prepare: func(t *testing.T, clone, _ string) {
			Program(t, filepath.Join(clone, ".git/hooks/pre-push"), refusal)
		}},
		"another address for pushes": {prepare: func(t *testing.T, clone, _ string) {
			Run(t, clone, "remote", "set-url", "--push", "origin", t.TempDir())
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			clone, remote := t.TempDir(), Bare(t)
			Clone(t, clone, remote)
			CommitAndPush(t, clone, "first")
			want := Run(t, clone, "rev-parse", "HEAD")
			Write(t, filepath.Join(clone, "a/b/file"), "text")
			Commit(t, clone, "second")
			row.prepare(t, clone, remote)
			if row.accepted {
				want = Run(t, clone, "rev-parse", "HEAD")
			}

			if err := linkHead(filepath.Join(clone, ".git")); (err == nil) != row.linked {
				t.Errorf("want a push without Git: %t, got %v", row.linked, err)
			}
			if !row.linked {
				if err := PushMain(clone); (err == nil) != row.accepted {
					t.Errorf("want accepted %t, got %v", row.accepted, err)
				}
			}
			if main, tracking := Run(t, remote, "rev-parse", "main"), Run(t, clone, "rev-parse", "origin/main"); main != want || tracking != want {
				t.Errorf("want main and origin/main at %s, got %s and %s", want, main, tracking)
			}
			Run(t, remote, "fsck", "--strict")
		})
	}
}
