package gittest

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/capability"
	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/file"
	"github.com/go-git/go-git/v5/storage/memory"
	"github.com/google/go-cmp/cmp"
)

// A download is what a client learns from one session.
type download struct {
	Refs, Peeled map[string]plumbing.Hash
	Objects      []plumbing.Hash
	Refused      bool
}

func TestShortcutDownloadsWhatGitSends(t *testing.T) {
	t.Parallel()
	remote, clone := Bare(t), t.TempDir()
	Clone(t, clone, remote)
	commit := func(path, text string) {
		Write(t, filepath.Join(clone, path), text)
		Commit(t, clone, text)
	}
	commit("a/stable", "first")
	commit("b/file", "second")
	Run(t, clone, "checkout", "--quiet", "-b", "side")
	commit("c/file", "side")
	Run(t, clone, "checkout", "--quiet", "main")
	commit("b/file", "third")
	Run(t, clone, "merge", "--quiet", "--no-edit", "side")
	Run(t, clone, "tag", "light", "main~")
	Run(t, clone, "tag", "--message=tag", "annotated", "side")
	Run(t, clone, "tag", "--message=tag", "nested", "annotated")
	Run(t, clone, "push", "--quiet", "--tags", "origin", "main", "side", "side:refs/pull/7/merge")
	commit("b/file", "unpushed")
	ids := func(revisions string) (ids []plumbing.Hash) {
		for id := range strings.FieldsSeq(Run(t, clone, append([]string{"rev-parse"}, strings.Fields(revisions)...)...)) {
			ids = append(ids, plumbing.NewHash(id))
		}
		return ids
	}

	for _, row := range []struct {
		name, wants, haves string
		depth              int
		needsGit           bool
	}{
		{name: "the whole history", wants: "origin/main"},
		{name: "two heads", wants: "origin/main side", depth: 1},
		{name: "both parents of a merge", wants: "origin/main", depth: 2},
		{name: "an old commit", wants: "side~", depth: 5},
		{name: "known trees", wants: "origin/main", haves: "side^{tree} light^{tree}", depth: 1},
		{name: "the known tree of the commit", wants: "side", haves: "side^{tree}", depth: 2},
		{name: "a tree that the remote lacks", wants: "side", haves: "main^{tree}", depth: 1},
		{name: "a known commit", wants: "origin/main", haves: "side", needsGit: true},
		{name: "an annotated tag", wants: "annotated", needsGit: true},
		{name: "a commit that the remote lacks", wants: "main", depth: 1, needsGit: true},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			request := packp.NewUploadPackRequest()
			request.Wants, request.Haves, request.Depth = ids(row.wants), ids(row.haves), packp.DepthCommits(row.depth)
			if err := request.Capabilities.Set(capability.Shallow); err != nil {
				t.Fatal(err)
			}
			want, _ := downloadWith(t, file.DefaultClient, remote, request)
			got, session := downloadWith(t, shortcut{file.DefaultClient}, remote, request)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("(-Git +shortcut):\n%s", diff)
			}
			own, isOwn := session.(*shortcutSession)
			if usedGit := !isOwn || own.native != nil; usedGit != row.needsGit {
				t.Errorf("want the use of Git to be %t, got %t", row.needsGit, usedGit)
			}
		})
	}
}

func downloadWith(t *testing.T, client transport.Transport, remote string, request *packp.UploadPackRequest) (download, transport.Session) {
	t.Helper()
	session, err := client.NewUploadPackSession(&transport.Endpoint{Path: remote}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = session.Close() }()
	refs, err := session.AdvertisedReferences()
	if err != nil {
		t.Fatal(err)
	}
	got := download{Refs: refs.References, Peeled: refs.Peeled}
	response, err := session.UploadPack(t.Context(), request)
	if got.Refused = err != nil; got.Refused {
		return got, session
	}
	objects := memory.NewStorage()
	if err := packfile.UpdateObjectStorage(objects, response); err != nil {
		t.Fatal(err)
	}
	got.Objects = slices.Collect(maps.Keys(objects.Objects))
	plumbing.HashesSort(got.Objects)
	return got, session
}
