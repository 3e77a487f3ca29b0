package gitstate

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// Files that differ little are differences to each other in a pack.
func TestFilesOfThePacksOfAClone(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	gittest.Run(t, "", "init", "--quiet", dir)
	text := strings.Repeat("a line that many files have\n", 40)
	for i := range 60 {
		gittest.Write(t, filepath.Join(dir, fmt.Sprintf("f%d", i)), fmt.Sprintf("%s%d\n%s", text[:i*18], i, text))
	}
	gittest.Write(t, filepath.Join(dir, "empty"), "")
	gittest.Commit(t, dir, "first")
	for _, flags := range [][]string{{"--depth=50"}, {"--depth=0"}, {"--depth=50", "--no-delta-base-offset"}} {
		config := []string{"-c", "repack.useDeltaBaseOffset=true", "repack", "-adfq", flags[0]}
		if len(flags) > 1 {
			config[1] = "repack.useDeltaBaseOffset=false"
		}
		gittest.Run(t, dir, config...)
		c := &clonePacks{dirs: []string{filepath.Join(dir, ".git/objects")}}
		var group sync.WaitGroup
		for _, name := range []string{"empty", "f0", "f7", "f30", "f59", "f59"} {
			group.Go(func() {
				id, err := exec.Command("git", "-C", dir, "rev-parse", "HEAD:"+name).Output()
				if err != nil {
					t.Error(err)
					return
				}
				want, err := exec.Command("git", "-C", dir, "cat-file", "blob", "HEAD:"+name).Output()
				if err != nil {
					t.Error(err)
					return
				}
				got, found := c.content(plumbing.BlobObject, plumbing.NewHash(strings.TrimSpace(string(id))))
				if !found || !bytes.Equal(got, want) {
					t.Errorf("%v %s: found %v, want %q, got %q", flags, name, found, want, got)
				}
				clear(got) // the memory is the caller's
			})
		}
		group.Wait()
		if _, found := c.content(plumbing.BlobObject, plumbing.NewHash("1111111111111111111111111111111111111111")); found {
			t.Error("an object that is not there was found")
		}
		if err := c.close(); err != nil {
			t.Error(err)
		}
	}
}
