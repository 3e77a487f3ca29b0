package checkout

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// attachGit is driver.Unit.AttachGit. The Git directory is written at the first call, beside the checkout.
func (c *Checkout) attachGit(ctx context.Context, at driver.GitLink) (detach func(), err error) {
	gitDir := c.Dir() + ".git"
	if !c.exported {
		commit, err := c.sources.Store.SourceSnapshot(ctx, c.call.Source.Revision)
		if err != nil {
			return nil, err
		}
		if err := c.sources.Pool.git.Export(ctx, commit, c.Dir(), gitDir); err != nil {
			return nil, err
		}
		c.exported = true
	}
	link, target := c.gitLink(at, gitDir)
	if err := os.WriteFile(link, []byte("gitdir: "+target+"\n"), 0o644); err != nil {
		return nil, err
	}
	return func() { _ = os.RemoveAll(link) }, nil // if it stays, it is removed with the other files that the tool left
}

// gitLink returns the path of the file .git, and the path that it holds. In the checkout that one is relative, so a copy of the
// checkout does not reach the history. A repository that prepare has created there stays.
func (c *Checkout) gitLink(at driver.GitLink, gitDir string) (link, target string) {
	inRoot := filepath.Join(c.Dir(), ".git")
	if _, err := os.Lstat(inRoot); at == driver.GitInRoot && errors.Is(err, fs.ErrNotExist) {
		return inRoot, "../" + filepath.Base(gitDir)
	}
	return filepath.Join(c.place.dir, ".git"), gitDir
}
