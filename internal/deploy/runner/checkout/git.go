package checkout

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// attachGit is driver.Unit.AttachGit. The Git directory is written at the first call, beside the checkout. The file .git that names
// it has the same content and date in every run, in case a user's command packs it.
func (c *Checkout) attachGit(ctx context.Context) (detach func() error, err error) {
	gitDir, link := c.Dir()+".git", filepath.Join(c.Dir(), ".git")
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
	date := time.Unix(source.FileTime, 0)
	if err := errors.Join(os.WriteFile(link, []byte("gitdir: "+gitDir+"\n"), 0o644), os.Chtimes(link, date, date)); err != nil {
		return nil, err
	}
	return func() error { return os.RemoveAll(link) }, nil
}
