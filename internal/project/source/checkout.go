package source

import (
	"os"
	"time"
)

// A Request tells Checkouts.Acquire which tree to check out, and how.
type Request struct {
	Index *Index
	// ExternalLinks keeps symbolic links that lead out of the tree, as Git does. It is for a directory that is sent to a builder,
	// where such links have other targets. The caller must not follow them.
	ExternalLinks bool
	// Date, unless zero, is the modification time of the files instead of FileTime.
	Date time.Time
	// WholeSeconds drops the fraction of a second that is otherwise added to FileTime; see modTime. It has no effect with a Date.
	WholeSeconds bool
	// Fresh lists paths that get the current time as their modification time, with everything below them.
	Fresh []string
	// Omit lists paths to leave out, with everything below them.
	Omit []string
	// Holding is the number of checkouts that the caller already has. The pool needs it to detect a deadlock.
	Holding int
	// Waiting, if set, is called before the caller waits for lack of disk space, possibly more than once.
	Waiting func()
}

// A Checkout is a writable directory, which is the caller's alone until Release.
type Checkout struct {
	pool  *Checkouts
	index *Index
	files *workDir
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
