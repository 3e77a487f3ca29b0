package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"sync"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// Checkouts is a pool of directories in which drivers run. Each holds the files of a source revision. A directory has one caller at
// a time and is reset for the next, so a run writes the repository once per worker and Units never see each other's writes. It is
// safe for concurrent use.
//
// The pool grows while the disk has room. After that, callers wait until a directory is released. Waiting could deadlock, because a
// caller may need a second checkout while it holds its first: a plan check does. For example, with room for two directories:
//
//  1. Units A and B take one directory each, and Unit C waits.
//  2. A asks for a second checkout. It waits, because B may still release its directory.
//  3. B asks for a second one too. Now nobody can release anything, so B creates a third directory in the space kept for this.
//  4. From then on C gets a directory only while fewer than two are in use. The third stays free for second checkouts.
type Checkouts struct {
	dir       string
	freeSpace func(dir string) (int64, error)
	// recordsReads and recordsListings report whether the file system records the access times of files and of directories. They probe
	// only once.
	recordsReads, recordsListings func() bool

	mu   sync.Mutex
	idle []*workDir
	// busy counts the directories in use.
	busy int
	// writing counts the busy directories that are still being created.
	writing int
	// heldByWaiters counts the busy directories whose callers are waiting for another checkout, and so cannot release them.
	heldByWaiters int
	// size is the disk use of the largest new directory, or 0 before the first.
	size int64
	// full is set once a write has failed for lack of space.
	full bool
	// limit is the number of busy directories at which a request for a first checkout must wait: two in the example. It is 0 until
	// the pool has had to break a deadlock.
	limit int
	// changed wakes the waiting callers: update closes and replaces it.
	changed chan struct{}
}

// NewCheckouts returns a pool below dir. The directory must exist, and the caller removes it after the run.
func NewCheckouts(dir string) *Checkouts {
	return &Checkouts{dir: dir, freeSpace: platform.FreeSpace, changed: make(chan struct{}),
		recordsReads:    sync.OnceValue(func() bool { return probeReads(dir) }),
		recordsListings: sync.OnceValue(func() bool { return probeListings(dir) })}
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
		reserved, err := c.reserve(ctx, r)
		if err != nil {
			return nil, err
		}
		files := reserved.idle
		if files == nil {
			files, err = c.create(ctx, r)
			if platform.IsDiskFull(err) && !reserved.lastResort {
				continue // wait for another caller's directory instead
			}
			if err != nil {
				return nil, err
			}
			return &Checkout{c, r.Index, files, files.dir}, nil
		}
		files.configure(r)
		if err := files.reset(ctx, r.Index); err != nil {
			c.discard(files) // the last caller may have left files that cannot be removed, which must not fail this one
			continue
		}
		return &Checkout{c, r.Index, files, files.dir}, nil
	}
}

// discard takes a busy directory out of the pool, and removes as much of it as possible.
func (c *Checkouts) discard(files *workDir) {
	files.watcher.stop()
	_ = platform.RemoveTree(files.dir) // a leftover only takes space until the run ends
	c.update(func() { c.busy-- })
}

// A reservation is the right to use one directory, which already counts as busy.
type reservation struct {
	// idle is the directory to reuse. If it is nil, the caller must create one.
	idle *workDir
	// lastResort is set if creating a directory is the only way to get one, because no other caller could release any.
	lastResort bool
}

// reserve waits until it can make a reservation.
func (c *Checkouts) reserve(ctx context.Context, r Request) (reservation, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.heldByWaiters += r.Holding
	defer func() { c.heldByWaiters -= r.Holding }()
	for ctx.Err() == nil {
		if reserved, ok := c.tryReserve(r); ok {
			return reserved, nil
		}
		c.wait(ctx, r)
	}
	return reservation{}, context.Cause(ctx)
}

// tryReserve makes a reservation, or returns false if the caller must wait. The caller holds mu.
func (c *Checkouts) tryReserve(r Request) (reservation, bool) {
	firstCheckout := r.Holding == 0
	if firstCheckout && c.limit > 0 && c.busy >= c.limit {
		return reservation{}, false
	}
	if len(c.idle) > 0 {
		c.busy++
		return reservation{idle: c.takeIdle(r)}, true
	}
	// Waiting would never end if the pool is empty, or if every busy directory belongs to a caller that waits.
	lastResort := c.busy <= c.heldByWaiters
	if !lastResort && !c.hasRoom() {
		return reservation{}, false
	}
	if lastResort && c.limit == 0 && !c.hasRoom() {
		c.limit = c.busy
	}
	c.busy++
	c.writing++
	return reservation{lastResort: lastResort}, true
}

// wait blocks until the pool changes or ctx ends. The caller holds mu, which wait releases meanwhile.
func (c *Checkouts) wait(ctx context.Context, r Request) {
	changed := c.changed
	lacksRoom := c.size > 0 // otherwise the caller only waits for the first directory to be measured
	c.mu.Unlock()
	if lacksRoom && r.Waiting != nil {
		r.Waiting()
	}
	select {
	case <-changed:
	case <-ctx.Done():
	}
	c.mu.Lock()
}

// takeIdle removes a directory from the idle list. It prefers one that already omits the paths of Request.Omit, because resetting
// it needs the fewest writes.
func (c *Checkouts) takeIdle(r Request) *workDir {
	at := len(c.idle) - 1
	for i, files := range c.idle {
		if files.omitsExactly(r.Omit) {
			at = i
		}
	}
	files := c.idle[at]
	c.idle = slices.Delete(c.idle, at, at+1)
	return files
}

// maxHeadroom caps the disk space that the pool keeps free for the files that tools write.
const maxHeadroom = 2 << 30

// hasRoom reports whether the disk has room for another directory. It is false until the first directory has been measured, and
// true if the free space is unknown.
func (c *Checkouts) hasRoom() bool {
	if c.full || c.size == 0 {
		return false
	}
	directories := int64(c.writing + 2) // those being written, the new one, and one for a second checkout
	headroom := min(2*c.size, maxHeadroom)
	free, err := c.freeSpace(c.dir)
	return err != nil || free >= directories*c.size+headroom
}

// create writes a new directory for which reserve has made a reservation, and records its size. On failure it gives the reservation
// back.
func (c *Checkouts) create(ctx context.Context, r Request) (_ *workDir, err error) {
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
	files := &workDir{dir: dir, hidesCopies: hidesCopies(dir)}
	files.configure(r)
	if err := files.reset(ctx, r.Index); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	size = files.diskUse(r.Index.root)
	return files, nil
}

// update calls change under the lock, and wakes the waiting callers.
func (c *Checkouts) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	close(c.changed)
	c.changed = make(chan struct{})
}

// Matching returns the files and directories that any of the globs matches.
func (x *Index) Matching(globs []string) *Paths {
	matched := &Paths{}
	var visit func(*entry, string)
	visit = func(dir *entry, glob string) {
		for _, child := range dir.children {
			if doublestar.MatchUnvalidated(glob, child.file.Path) {
				matched.Add(child.file.Path)
			} else {
				visit(child.entry, glob)
			}
		}
	}
	for _, glob := range globs {
		visit(x.root, path.Clean(glob))
	}
	return matched
}

// Omissions returns the fewest paths that cover everything in excluded but not in kept, for Request.Omit. For example, if docs is
// excluded and docs/api is kept, it returns the other entries of docs.
func (x *Index) Omissions(excluded, kept *Paths) (omitted []string) {
	var visit func(*entry)
	visit = func(dir *entry) {
		for _, child := range dir.children {
			switch name := child.file.Path; {
			case !excluded.Overlaps(name) || kept.Covers(name):
			case excluded.Covers(name) && !kept.Overlaps(name):
				omitted = append(omitted, name)
			default:
				visit(child.entry)
			}
		}
	}
	visit(x.root)
	return omitted
}

// Unused returns the files and directories of the checkout that contain no path of used and take at least minimum bytes. It also
// returns their total size.
func (c *Checkout) Unused(used *Paths, minimum int64) (paths []string, total int64) {
	everything := &Paths{}
	everything.Add(".")
	for _, name := range c.index.Omissions(everything, used) {
		if c.files.omits(name) {
			continue
		}
		if size := c.files.diskUse(c.index.entryAt(name)); size >= minimum {
			paths = append(paths, name)
			total += size
		}
	}
	return paths, total
}

func (c *workDir) omits(name string) bool {
	return name != "." && (c.omitted[name] || c.omits(path.Dir(name)))
}

// blockSize is the usual unit of allocation of file systems.
const blockSize = 4096

// diskUse estimates the bytes that an entry takes, with everything below it.
func (c *workDir) diskUse(e *entry) int64 {
	size := int64(blockSize)
	if written, ok := c.written[e.file.Path]; ok && written.file == e.file {
		size += written.info.Size() / blockSize * blockSize
	}
	for _, child := range e.children {
		if !c.omitted[child.file.Path] {
			size += c.diskUse(child.entry)
		}
	}
	return size
}
