package gittest

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/file"
)

func TestShortcutLeavesRefusalsToGit(t *testing.T) {
	t.Parallel()
	clone := t.TempDir()
	Clone(t, clone, "unused")
	for _, text := range []string{"first", "second"} {
		Write(t, filepath.Join(clone, "file"), text)
		Commit(t, clone, text)
	}
	first, second := Run(t, clone, "rev-parse", "HEAD^"), Run(t, clone, "rev-parse", "HEAD")
	known := Run(t, clone, "rev-parse", "HEAD^^{tree}") // for a deletion, Git ignores an old value that the remote lacks
	complete := Raw(t, clone, "rev-list", "--objects", "HEAD^..HEAD")

	for _, row := range []struct {
		name, branch, old, objects string
		file                       string // is added to the remote, as a program that fails
		deletes, accepted          bool
	}{
		{name: "an update", branch: "main", old: first, objects: complete, accepted: true},
		{name: "a new branch", branch: "a/b", objects: complete, accepted: true},
		{name: "a deletion", branch: "side", old: first, deletes: true, accepted: true},
		{name: "a deletion of a branch that has moved", branch: "side", old: known, deletes: true},
		{name: "a deletion of the default branch", branch: "main", old: first, deletes: true},
		{name: "a branch that has moved", branch: "main", objects: complete},
		{name: "a branch below another", branch: "main/b", objects: complete},
		{name: "a commit without its tree", branch: "main", old: first, objects: second + "\n"},
		{name: "a hook", branch: "main", old: first, objects: complete, file: "hooks/pre-receive"},
		{name: "a lock", branch: "main", old: first, objects: complete, file: "refs/heads/main.lock"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			remote := Bare(t)
			Run(t, clone, "push", "--quiet", remote, first+":refs/heads/main", first+":refs/heads/side")
			before := Run(t, remote, "for-each-ref")
			if row.file != "" {
				Program(t, filepath.Join(remote, row.file), "#!/bin/sh\nexit 1\n")
			}
			session, err := shortcut{file.DefaultClient}.NewReceivePackSession(&transport.Endpoint{Path: remote}, nil)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = session.Close() }()
			refs, err := session.AdvertisedReferences()
			if err != nil {
				t.Fatal(err)
			}
			pack := Anybody.Command(clone, "pack-objects", "--stdout")
			pack.Stdin = strings.NewReader(row.objects)
			request := packp.NewReferenceUpdateRequestFromCapabilities(refs.Capabilities)
			request.Packfile = io.NopCloser(strings.NewReader(string(output(t, pack))))
			request.Commands = []*packp.Command{
				{Name: plumbing.NewBranchReferenceName(row.branch), Old: plumbing.NewHash(row.old), New: plumbing.NewHash(second)},
			}
			want := second
			if row.deletes {
				request.Commands[0].New, request.Packfile, want = plumbing.ZeroHash, nil, ""
			}

			_, err = session.ReceivePack(t.Context(), request)
			after := Run(t, remote, "for-each-ref")
			if (err == nil) != row.accepted || (after != before) != row.accepted {
				t.Errorf("want accepted %t, got the error %v and the refs:\n%s", row.accepted, err, after)
			}
			if got := Run(t, remote, "for-each-ref", "--format=%(objectname)", "refs/heads/"+row.branch); row.accepted && got != want {
				t.Errorf("want %s at %q, got %q", row.branch, want, got)
			}
			own, isOwn := session.(*shortcutSession)
			if usedGit := !isOwn || own.native != nil; usedGit == row.accepted {
				t.Errorf("want Git only for a refusal, but its use was %t", usedGit)
			}
			Run(t, remote, "fsck", "--strict")
		})
	}
}
