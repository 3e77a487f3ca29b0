package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// Checkouts is a pool of directories that each hold the tree of a revision. A directory has one user at a time and is reset
// before the next, so a run writes the repository once per worker and Units never see each other's writes. The pool grows
// only while the disk has room; otherwise a user waits for a directory. It is safe for concurrent use.
type Checkouts struct {
	dir       string
	freeSpace func(dir string) (int64, error)
	// recordsReads reports whether the file system records access times. It probes only once.
	recordsReads func() bool

	mu   sync.Mutex
	idle []*checkout
	// busy counts the directories in use.
	busy int
	// writing counts the busy directories that are still being created.
	writing int
	// blocked counts the busy directories whose users are waiting for a further one.
	blocked int
	// size is the disk use of the largest new directory, or 0 before the first.
	size int64
	// full is set once a write has failed for lack of space.
	full bool
	// limit is the value of busy at which a user without a checkout must wait, or 0. It keeps one directory free for users
	// who need a second checkout.
	limit int
	// changed is closed and replaced when a waiting user should look again.
	changed chan struct{}
}

// NewCheckouts returns a pool below dir. The directory must exist, and the caller removes it after the run.
func NewCheckouts(dir string) *Checkouts {
	return &Checkouts{dir: dir, freeSpace: platform.FreeSpace, changed: make(chan struct{}),
		recordsReads: sync.OnceValue(func() bool { return probeAccessTimes(dir) })}
}

// A Request describes a checkout.
type Request struct {
	Index *Index
	// ExternalLinks keeps symbolic links that lead out of the tree, as Git does. It is for a directory that is sent to a builder,
	// where such links have other targets. The caller must not follow them.
	ExternalLinks bool
	// Date, unless zero, replaces FileTime.
	Date time.Time
	// WholeSeconds leaves out the fraction of a second that FileTime otherwise gets. A Date always has it.
	WholeSeconds bool
	// Fresh lists paths that are dated at the time of the checkout, with everything below them.
	Fresh []string
	// Omit lists paths to leave out, with everything below them.
	Omit []string
	// Holding is the number of checkouts that the caller already has. It keeps users from waiting for each other forever.
	Holding int
	// Waiting, if set, is called before the caller waits for lack of disk space, possibly more than once.
	Waiting func()
}

// A Checkout is a writable directory, which is the caller's alone until Release.
type Checkout struct {
	pool  *Checkouts
	index *Index
	files *checkout
	dir   string
}

// Dir returns the absolute path of the directory.
func (c *Checkout) Dir() string { return c.dir }

// MoveTo renames the directory until Release. The new path must not exist, and must be on the file system of the pool.
func (c *Checkout) MoveTo(dir string) error {
	c.files.collect()
	if err := os.Rename(c.dir, dir); err != nil {
		return err
	}
	c.dir = dir
	rootChanged := c.files.touched["."]
	c.files.collect()
	if !rootChanged {
		delete(c.files.touched, ".") // the rename itself is no reason to scan everything
	}
	return nil
}

// Release returns the directory to the pool.
func (c *Checkout) Release() {
	if c.dir != c.files.dir {
		_ = c.MoveTo(c.files.dir) // the next user replaces a missing directory
	}
	c.pool.update(func() {
		c.pool.busy--
		c.pool.idle = append(c.pool.idle, c.files)
	})
}

// Copies returns the number of directories in the pool.
func (c *Checkouts) Copies() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.busy + len(c.idle)
}

// Acquire returns a checkout of the requested tree. It reuses an idle directory, creates one, or waits until one is released.
func (c *Checkouts) Acquire(ctx context.Context, r Request) (*Checkout, error) {
	for {
		files, alone, err := c.reserve(ctx, r)
		if err != nil {
			return nil, err
		}
		if files == nil {
			if files, err = c.create(ctx, r); err == nil {
				return &Checkout{c, r.Index, files, files.dir}, nil
			}
			if alone || !platform.IsDiskFull(err) {
				return nil, err
			}
			continue
		}
		files.configure(r)
		if files.reset(ctx, r.Index) == nil {
			return &Checkout{c, r.Index, files, files.dir}, nil
		}
		// The last user may have left files that we cannot remove. That must not fail the next one.
		files.watcher.stop()
		_ = platform.RemoveTree(files.dir)
		c.update(func() { c.busy-- })
	}
}

// reserve waits for an idle directory, or for the right to create one, in which case it returns nil. alone reports that no
// other user could release a directory.
func (c *Checkouts) reserve(ctx context.Context, r Request) (_ *checkout, alone bool, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.blocked += r.Holding
	defer func() { c.blocked -= r.Holding }()
	for ctx.Err() == nil {
		alone = c.busy <= c.blocked
		atLimit := r.Holding == 0 && c.limit > 0 && c.busy >= c.limit
		switch {
		case atLimit: // wait below
		case len(c.idle) > 0:
			c.busy++
			return c.takeIdle(r), false, nil
		case alone || c.hasRoom():
			if alone && c.limit == 0 && !c.hasRoom() {
				c.limit = c.busy
			}
			c.busy++
			c.writing++
			return nil, alone, nil
		}
		changed := c.changed
		measured := c.size > 0
		c.mu.Unlock()
		if measured && r.Waiting != nil {
			r.Waiting()
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
		c.mu.Lock()
	}
	return nil, false, context.Cause(ctx)
}

// takeIdle removes a directory from the idle list. It prefers one with the same omissions, which needs the fewest writes.
func (c *Checkouts) takeIdle(r Request) *checkout {
	at := len(c.idle) - 1
	for i, files := range c.idle {
		if len(files.omitted) == len(r.Omit) && !slices.ContainsFunc(r.Omit, func(name string) bool { return !files.omitted[name] }) {
			at = i
		}
	}
	files := c.idle[at]
	c.idle = slices.Delete(c.idle, at, at+1)
	return files
}

// maxHeadroom limits the space that the pool leaves to tools.
const maxHeadroom = 2 << 30

// hasRoom reports whether another directory fits. It leaves room for the tools, and for one user's second checkout. The first
// directory is written alone, to learn the size.
func (c *Checkouts) hasRoom() bool {
	if c.full || c.size == 0 {
		return false
	}
	free, err := c.freeSpace(c.dir)
	return err != nil || free >= c.size*int64(c.writing+2)+min(2*c.size, maxHeadroom)
}

// create writes the directory that reserve has allowed.
func (c *Checkouts) create(ctx context.Context, r Request) (_ *checkout, err error) {
	var size int64
	defer c.update(func() {
		c.writing--
		c.size = max(c.size, size)
		c.full = c.full || platform.IsDiskFull(err)
		if err != nil {
			c.busy--
		}
	})
	dir, err := os.MkdirTemp(c.dir, "source-")
	if err != nil {
		return nil, fmt.Errorf("create a directory for the source: %w", err)
	}
	files := &checkout{dir: dir}
	files.configure(r)
	if err := files.reset(ctx, r.Index); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	size = files.diskUse(r.Index.root)
	return files, nil
}

// update calls change under the lock, and wakes the waiting users.
func (c *Checkouts) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	close(c.changed)
	c.changed = make(chan struct{})
}
