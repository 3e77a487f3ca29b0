package schemacache

import (
	"context"
	"sync"
)

// A Preloader loads the schemas of large providers while their module's init runs, so that its first plan waits less. It starts only
// packages that were verified before that init. A nil Preloader loads nothing.
type Preloader struct {
	ctx    context.Context
	cancel context.CancelFunc
	loads  sync.WaitGroup
}

// NewPreloader returns a Preloader for one operation. The caller must close it before it removes the module.
func NewPreloader(ctx context.Context) *Preloader {
	ctx, cancel := context.WithCancel(ctx)
	return &Preloader{ctx: ctx, cancel: cancel}
}

// Close stops the unfinished loads and waits for them. Another module that needs such a schema loads it again.
func (pl *Preloader) Close() {
	pl.cancel()
	pl.loads.Wait()
}

// preload starts to load the schemas of verified packages into the cache.
func (pl *Preloader) preload(c *Cache, m Module, packages []provider) {
	if pl == nil {
		return
	}
	for _, p := range packages {
		if !p.isLarge() {
			continue
		}
		pl.loads.Go(func() {
			if c.admitSchemas(pl.ctx, m).obstacle == "" {
				c.schemaOf(pl.ctx, p, m)
			}
		})
	}
}
