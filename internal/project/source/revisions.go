package source

import (
	"context"
	"fmt"
	"sync"
)

// Revisions caches the indexes of revisions. It is safe for concurrent use.
type Revisions struct {
	open func(ctx context.Context, revision string) (*Index, error)

	mu      sync.Mutex
	indexes map[string]*lazyIndex
}

type lazyIndex struct {
	mu    sync.Mutex
	index *Index
}

// NewRevisions returns a cache. open is not called again for a revision once it has succeeded.
func NewRevisions(open func(ctx context.Context, revision string) (*Index, error)) *Revisions {
	return &Revisions{open: open, indexes: map[string]*lazyIndex{}}
}

// Index returns the index of a revision.
func (c *Revisions) Index(ctx context.Context, revision string) (*Index, error) {
	c.mu.Lock()
	r := c.indexes[revision]
	if r == nil {
		r = &lazyIndex{}
		c.indexes[revision] = r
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
