package checkout

import (
	"context"
	"io/fs"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Facts returns the description of the checkout for its driver. repository is driver.Checkout.Repository.
func (c *Checkout) Facts(repository string) driver.Checkout {
	return driver.Checkout{Dir: c.Dir(), Repository: repository, Time: c.date, Version: c.call.Version}
}

// Commit implements driver.Source.
func (c *Checkout) Commit() (fs.FS, error) { return c.commit() }

// Differences implements driver.Source.
func (c *Checkout) Differences() []string { return c.files.DifferencesFromGit() }

// ExternalInputs implements driver.Source.
func (c *Checkout) ExternalInputs(ctx context.Context) (string, error) {
	return c.sources.externalInputs(ctx, c.unit())
}

// LinkTargets implements driver.Source.
func (c *Checkout) LinkTargets(ctx context.Context) (string, error) {
	return c.sources.linkTargets(ctx, c.unit())
}

// UntaggedInputs implements driver.Source.
func (c *Checkout) UntaggedInputs(ctx context.Context, revision string) (string, error) {
	return c.sources.untaggedInputs(ctx, c.unit(), revision)
}

// HasCopiedFiles implements driver.Source.
func (c *Checkout) HasCopiedFiles() bool {
	return c.analysis.CopiedFiles != nil && len(c.analysis.CopiedFiles()) > 0
}

// Incidental implements driver.Source.
func (c *Checkout) Incidental(paths []string) {
	c.usage.Incidental = slices.Concat(c.usage.Incidental, paths)
}

func (c *Checkout) unit() *resource.Unit { return &resource.Unit{Kind: c.call.Kind, Spec: c.call.Spec} }

// WithoutFiles returns the driver.Source of a call whose Unit has no source.
func (s *Sources) WithoutFiles(ctx context.Context) driver.Source {
	return headOnly{driver.NoSource, ctx, s.Store}
}

// headOnly is a driver.Source that knows only the job's HEAD.
type headOnly struct {
	driver.Source
	ctx   context.Context
	store *gitstate.Store
}

func (h headOnly) Commit() (fs.FS, error) {
	head, err := h.store.Resolve(h.ctx, "HEAD")
	if err != nil {
		return nil, err
	}
	return h.store.SourceSnapshot(h.ctx, head)
}
