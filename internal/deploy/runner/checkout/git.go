package checkout

import (
	"context"
	"os"
	"path/filepath"
)

// attachGit is driver.Unit.AttachGit. The Git directory is written at the first call, beside the checkout.
//
// The file .git that names it is in the checkout's parent, where Git finds it from any directory of the checkout. Inside the checkout
// it would enter copies and archives, and git init would reuse the repository, so a script could push the whole source history.
func (c *Checkout) attachGit(ctx context.Context) (detach func() error, err error) {
	gitDir, link := c.Dir()+".git", filepath.Join(c.place.dir, ".git")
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
	if err := os.WriteFile(link, []byte("gitdir: "+gitDir+"\n"), 0o600); err != nil {
		return nil, err
	}
	return func() error { return os.RemoveAll(link) }, nil
}
