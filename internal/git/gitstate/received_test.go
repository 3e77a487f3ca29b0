package gitstate

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A pack as a server sends it is unpacked into the objects that Git has, whether differences name their base by its place or by its
// id, and whether that is in the pack. One that is cut short or changed on its way is told from one that go-git has to read.
func TestReceivedPack(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	gittest.Run(t, "", "init", "--quiet", dir)
	text := strings.Repeat("a line that many files have\n", 40)
	for i := range 60 {
		gittest.Write(t, filepath.Join(dir, fmt.Sprintf("d%d/f%d", i%7, i)), fmt.Sprintf("%s%d\n%s", text[:i*18], i, text))
	}
	gittest.Write(t, filepath.Join(dir, "empty"), "")
	gittest.Commit(t, dir, "first")
	gittest.Write(t, filepath.Join(dir, "d0/f0"), text+"more\n")
	gittest.Commit(t, dir, "second")
	git := func(stdin string, args ...string) []byte {
		t.Helper()
		c := exec.Command("git", append([]string{"-C", dir}, args...)...)
		c.Stdin = strings.NewReader(stdin)
		out, err := c.Output()
		if err != nil {
			t.Fatalf("git %v: %v", args, err)
		}
		return out
	}
	known := func(id plumbing.Hash) (plumbing.ObjectType, []byte, error) {
		kind, err := plumbing.ParseObjectType(strings.TrimSpace(string(git("", "cat-file", "-t", id.String()))))
		return kind, git("", "cat-file", kind.String(), id.String()), err
	}
	for _, c := range []struct{ name, revisions, flag string }{
		{"places", "HEAD", "--delta-base-offset"}, {"ids", "HEAD", "--no-reuse-delta"}, {"thin", "HEAD\n^HEAD~", "--thin"},
	} {
		t.Run(c.name, func(t *testing.T) {
			pack := git(c.revisions, "pack-objects", "--quiet", "--revs", "--stdout", "--depth=50", c.flag)
			got, err := unpack(pack, known)
			if err != nil {
				t.Fatal(err)
			}
			listed := strings.Fields(string(git(c.revisions, "rev-list", "--objects", "--no-object-names", "--stdin")))
			if len(got.index) != len(listed) {
				t.Errorf("want %d objects, got %d", len(listed), len(got.index))
			}
			var all received
			all.add(&received{index: map[plumbing.Hash]place{{}: {}}, pieces: [][]byte{{1}}})
			all.add(got)
			for _, id := range listed {
				kind, want, err := known(plumbing.NewHash(id))
				at, found := all.index[plumbing.NewHash(id)]
				if err != nil || !found || at.kind != kind || !bytes.Equal(all.content(at), want) {
					t.Errorf("%s %s: found %t as %s, %v", kind, id, found, at.kind, err)
				}
			}
			changed := bytes.Clone(pack)
			changed[len(pack)/2] ^= 1
			for name, bad := range map[string][]byte{"cut": pack[:len(pack)-30], "changed": changed} {
				if _, err := unpack(bad, known); !errors.Is(err, errCutPack) {
					t.Errorf("%s: want %v, got %v", name, errCutPack, err)
				}
			}
		})
	}
	if _, err := unpack([]byte("PACK"), known); err == nil {
		t.Error("four bytes are taken for a pack")
	}
}
