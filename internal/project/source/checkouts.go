package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
)

// Checkouts is a pool of directories that each hold the whole tree of a revision. A directory has one user at a time and
// is reset before the next, so a run writes the repository once per worker and Units never see each other's writes.
// It is safe for concurrent use.
type Checkouts struct {
	dir  string
	open func(ctx context.Context, revision string) (*Index, error)

	mu        sync.Mutex
	revisions map[string]*lazyIndex
	idle      []*checkout
}

type lazyIndex struct {
	mu    sync.Mutex
	index *Index
}

// NewCheckouts uses an existing directory, which the caller removes after the run. open reads the tree of a revision; it
// is not called again for a revision once it has succeeded.
func NewCheckouts(dir string, open func(ctx context.Context, revision string) (*Index, error)) *Checkouts {
	return &Checkouts{dir: dir, open: open, revisions: map[string]*lazyIndex{}}
}

// Index returns the index of a revision.
func (c *Checkouts) Index(ctx context.Context, revision string) (*Index, error) {
	c.mu.Lock()
	r := c.revisions[revision]
	if r == nil {
		r = &lazyIndex{}
		c.revisions[revision] = r
	}
	c.mu.Unlock()

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.index == nil {
		index, err := c.open(ctx, revision)
		if err != nil {
			return nil, fmt.Errorf("read the source revision %s: %w", revision, err)
		}
		r.index = index
	}
	return r.index, nil
}

// Private returns a writable checkout of a revision, which is the caller's alone until release. Symbolic links that lead
// out of the tree are omitted; at or below sourcePath they are an *InputError.
func (c *Checkouts) Private(ctx context.Context, revision, sourcePath string) (dir string, release func(), err error) {
	index, err := c.Index(ctx, revision)
	if err == nil {
		err = index.checkSource(sourcePath)
	}
	if err != nil {
		return "", nil, err
	}
	return c.acquire(ctx, index, false)
}

// BuildContext is like Private, but keeps links that lead out of the tree, as Git does. It is for a directory that is sent
// to a builder, where such links have other targets. The caller must not follow them.
func (c *Checkouts) BuildContext(ctx context.Context, revision string) (dir string, release func(), err error) {
	index, err := c.Index(ctx, revision)
	if err != nil {
		return "", nil, err
	}
	return c.acquire(ctx, index, true)
}

func (c *Checkouts) acquire(ctx context.Context, index *Index, externalLinks bool) (string, func(), error) {
	if used := c.takeIdle(); used != nil {
		if used.externalLinks != externalLinks {
			used.externalLinks, used.current = externalLinks, nil
		}
		if used.reset(ctx, index) == nil {
			return used.dir, func() { c.release(used) }, nil
		}
		// The last user may have left files that we cannot remove. That must not fail the next one.
		_ = os.RemoveAll(used.dir)
	}
	dir, err := os.MkdirTemp(c.dir, "source-")
	if err != nil {
		return "", nil, fmt.Errorf("create a directory for the source: %w", err)
	}
	fresh := &checkout{dir: dir, externalLinks: externalLinks}
	if err := fresh.reset(ctx, index); err != nil {
		return "", nil, errors.Join(err, os.RemoveAll(dir))
	}
	return dir, func() { c.release(fresh) }, nil
}

func (c *Checkouts) takeIdle() *checkout {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.idle) == 0 {
		return nil
	}
	last := c.idle[len(c.idle)-1]
	c.idle = c.idle[:len(c.idle)-1]
	return last
}

func (c *Checkouts) release(used *checkout) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, used)
}
