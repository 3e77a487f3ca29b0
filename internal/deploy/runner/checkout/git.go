package checkout

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// AttachGit implements driver.Source. The Git directory is written at the first call, beside the checkout.
func (c *Checkout) AttachGit(ctx context.Context, at driver.GitLink) (detach func(), err error) {
	gitDir := c.Dir() + ".git"
	if !c.exported {
		commit, err := c.sources.Store.SourceSnapshot(ctx, c.call.Source.Revision)
		if err != nil {
			return nil, err
		}
		if err := c.sources.Pool.git.Export(commit, c.Dir(), gitDir); err != nil {
			return nil, err
		}
		_ = os.Chtimes(c.gitIndex(), unreadIndex, time.Time{}) // otherwise it counts as read, which is the safe error
		c.exported = true
	}
	link, target := c.gitLink(at, gitDir)
	if err := os.WriteFile(link, []byte("gitdir: "+target+"\n"), 0o644); err != nil {
		return nil, err
	}
	return func() { _ = os.RemoveAll(link) }, nil // if it stays, it is removed with the other files that the tool left
}

// unreadIndex is the access time of a Git index that no tool has read.
var unreadIndex = time.Unix(1, 0)

func (c *Checkout) gitIndex() string { return filepath.Join(c.Dir()+".git", "index") }

// hasAskedGit reports whether a tool has read the Git index. It can then know the files of any directory without listing it.
func (c *Checkout) hasAskedGit() bool {
	info, err := os.Lstat(c.gitIndex())
	return c.exported && err == nil && platform.AccessTime(info).After(unreadIndex)
}

// gitLink returns where to write the file .git, and the path of the Git directory to put in it. Inside the checkout that
// path is relative, so that a copy of the checkout cannot reach the history. A repository that spec.prepare has created in
// the checkout is not replaced.
func (c *Checkout) gitLink(at driver.GitLink, gitDir string) (link, target string) {
	inRoot := filepath.Join(c.Dir(), ".git")
	if _, err := os.Lstat(inRoot); at == driver.GitInRoot && errors.Is(err, fs.ErrNotExist) {
		return inRoot, "../" + filepath.Base(gitDir)
	}
	return filepath.Join(c.place.dir, ".git"), gitDir
}
