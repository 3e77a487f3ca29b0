package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// A checkout is a directory that can be reset to any tree, like git reset --hard followed by git clean -dx. As Git's index
// does, it remembers the status of the files that it wrote, so an unchanged file costs one lstat. Between Units of one revision,
// a watcher saves even that.
//
// Modes are 0644 and 0755 under any umask, and a submodule becomes an empty directory.
type checkout struct {
	dir string
	// externalLinks keeps symbolic links that lead out of the tree. Otherwise they are omitted.
	externalLinks bool
	// date is Request.Date, and wholeSeconds Request.WholeSeconds.
	date         time.Time
	wholeSeconds bool
	// fresh is Request.Fresh, and now the time of the request.
	fresh Paths
	now   time.Time
	// omitted holds the paths that are left out, with everything below them.
	omitted map[string]bool

	written map[string]writtenFile // by path in the tree
	// resetAt is the file system's time at the end of the last reset. Its clock is coarse, so a file written in that same
	// tick may have changed again without a new change time.
	resetAt time.Time

	resets  int
	watcher watcher
	// touched holds the paths that the watcher has reported since the last reset. It is complete unless current is nil.
	touched map[string]bool
	// current is the tree of the last reset, or nil if the next one must scan everything.
	current *Index
}

// watchAfter is the number of resets after which a checkout is watched. Watches are a limited resource, and short runs
// do not need them.
const watchAfter = 3

type writtenFile struct {
	file File
	info fs.FileInfo
}

// reset makes the directory hold exactly the tree. It never writes outside the directory.
func (c *checkout) reset(ctx context.Context, x *Index) error {
	if info, err := os.Lstat(c.dir); err != nil || !info.IsDir() {
		return errors.Join(fmt.Errorf("%s is not a directory", c.dir), err)
	}
	root, err := os.OpenRoot(c.dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	if c.written == nil {
		c.written = map[string]writtenFile{}
	}
	c.collect()
	changed := slices.Sorted(maps.Keys(c.touched))
	c.touched = nil
	if c.resets++; c.resets == watchAfter {
		c.watcher.start(c.dir)
	}
	if c.current == x && !slices.Contains(changed, ".") {
		for _, name := range changed { // sorted, so a directory is restored before its entries
			err = errors.Join(err, c.resetPath(ctx, x, root, name))
		}
	} else {
		changed, err = []string{"."}, c.resetDir(ctx, x, root, ".", x.root)
	}
	if err != nil {
		c.watcher.stop()
		return err
	}
	if own, _ := c.watcher.changes(); len(own) == 0 && len(changed) > 0 {
		c.watcher.stop() // the file system did not report our own writes
	}
	c.current = x
	info, err := root.Lstat(".")
	if err != nil {
		return err
	}
	c.resetAt = platform.ChangeTime(info)
	return nil
}

// collect adds the watcher's events to touched.
func (c *checkout) collect() {
	paths, complete := c.watcher.changes()
	if !complete {
		c.current = nil
	}
	c.touch(paths...)
}

func (c *checkout) touch(paths ...string) {
	if c.touched == nil {
		c.touched = map[string]bool{}
	}
	for _, name := range paths {
		c.touched[name] = true
	}
}

// configure sets the options of the next reset.
func (c *checkout) configure(r Request) {
	sameDates := c.date.Equal(r.Date) && c.wholeSeconds == r.WholeSeconds
	if !sameDates || c.externalLinks != r.ExternalLinks {
		c.current = nil
	}
	c.externalLinks, c.date, c.wholeSeconds = r.ExternalLinks, r.Date, r.WholeSeconds
	c.touch(slices.Concat(c.fresh.Sorted(), r.Fresh)...)
	c.fresh, c.now = Paths{}, time.Now()
	c.fresh.Add(r.Fresh...)
	omitted := make(map[string]bool, len(r.Omit))
	for _, name := range r.Omit {
		if omitted[name] = true; !c.omitted[name] {
			c.touch(name)
		}
	}
	for name := range c.omitted {
		if !omitted[name] {
			c.touch(name)
		}
	}
	c.omitted = omitted
}

// child is entry.child without the omitted entries.
func (c *checkout) child(dir *entry, name string) *entry {
	if e := dir.child(name); e != nil && !c.omitted[e.file.Path] {
		return e
	}
	return nil
}

// resetPath resets one path and everything below it.
func (c *checkout) resetPath(ctx context.Context, x *Index, root *os.Root, name string) error {
	parent := x.root
	parts := strings.Split(name, "/")
	for _, part := range parts[:len(parts)-1] {
		if parent = c.child(parent, part); parent == nil || !parent.dir() && parent.file.Mode != ModeSubmodule {
			return nil // omitted, or a directory of an earlier revision
		}
	}
	dir, err := root.OpenRoot(path.Dir(name))
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }()
	handle, err := dir.Open(".")
	if err != nil {
		return err
	}
	defer func() { _ = handle.Close() }()
	if base := path.Base(name); c.child(parent, base) == nil {
		err = dir.RemoveAll(base)
	} else {
		err = c.resetEntry(ctx, x, dir, handle, namedEntry{base, parent.child(base)})
	}
	return errors.Join(err, c.setTimes(handle, ".", File{}))
}

func (c *checkout) resetEntry(ctx context.Context, x *Index, dir *os.Root, handle *os.File, m namedEntry) error {
	switch m.file.Mode {
	case ModeDir, ModeSubmodule:
		if err := ensureDir(dir, m.name); err != nil {
			return err
		}
		return c.resetDir(ctx, x, dir, m.name, m.entry)
	case ModeSymlink:
		return c.resetLink(x, dir, handle, m)
	}
	defer c.watcher.add(m.file.Path)
	return c.resetFile(x, dir, handle, m)
}

// resetDir resets the existing directory name in parent.
func (c *checkout) resetDir(ctx context.Context, x *Index, parent *os.Root, name string, e *entry) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	dir, err := parent.OpenRoot(name)
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }()
	handle, err := dir.Open(".")
	if err != nil {
		return err
	}
	defer func() { _ = handle.Close() }()
	c.watcher.add(e.file.Path)
	if err := c.removeUntracked(dir, handle, e); err != nil {
		return err
	}
	for _, child := range e.children {
		if c.omitted[child.file.Path] {
			continue
		}
		if err := c.resetEntry(ctx, x, dir, handle, child); err != nil {
			return fmt.Errorf("%s: %w", child.name, err)
		}
	}
	return c.setTimes(handle, ".", File{}) // last, because every new entry changes it
}

func (c *checkout) removeUntracked(dir *os.Root, handle *os.File, e *entry) error {
	names, err := handle.Readdirnames(0)
	for _, name := range names {
		if c.child(e, name) == nil {
			err = errors.Join(err, dir.RemoveAll(name))
		}
	}
	return err
}

func ensureDir(parent *os.Root, name string) error {
	info, err := parent.Lstat(name)
	if err == nil && info.Mode() == fs.ModeDir|0o755 {
		return nil
	}
	if err != nil || !info.IsDir() {
		if err := errors.Join(parent.RemoveAll(name), parent.Mkdir(name, 0o755)); err != nil {
			return err
		}
	}
	return parent.Chmod(name, 0o755)
}

func (c *checkout) resetLink(x *Index, dir *os.Root, handle *os.File, link namedEntry) error {
	_, err := x.follow(link.entry)
	switch external := errors.Is(err, ErrLeavesTree); {
	case external && !c.externalLinks:
		return dir.RemoveAll(link.name)
	case err != nil && !external:
		return err
	}
	target, err := x.linkText(link.file.Path)
	if err != nil {
		return err
	}
	if current, err := dir.Readlink(link.name); err != nil || current != target {
		if err := errors.Join(dir.RemoveAll(link.name), dir.Symlink(target, link.name)); err != nil {
			return err
		}
	}
	return c.setTimes(handle, link.name, link.file)
}

func (c *checkout) resetFile(x *Index, dir *os.Root, handle *os.File, m namedEntry) error {
	last := c.written[m.file.Path]
	info, err := dir.Lstat(m.name)
	sameStatus := err == nil && last.file == m.file && equalStatus(last.info, info)
	intact := sameStatus && m.file.Blob != "" && platform.ChangeTime(info).Before(c.resetAt)
	if intact && info.ModTime().Equal(c.modTime(m.file)) && platform.AccessTime(info).Equal(platform.AccessTime(last.info)) {
		return nil
	}
	if !intact {
		data, readErr := x.tree.ReadFile(m.file.Path)
		if readErr != nil {
			return readErr
		}
		if !sameStatus || !hasContent(dir, m.name, data) {
			if err := replaceFile(dir, m, data, err == nil); err != nil {
				return err
			}
		}
	}
	if err := c.setTimes(handle, m.name, m.file); err != nil {
		return err
	}
	if info, err = dir.Lstat(m.name); err != nil {
		return err
	}
	c.written[m.file.Path] = writtenFile{m.file, info}
	return nil
}

func hasContent(dir *os.Root, name string, data []byte) bool {
	current, err := dir.ReadFile(name)
	return err == nil && bytes.Equal(current, data)
}

func equalStatus(a, b fs.FileInfo) bool {
	return os.SameFile(a, b) && a.Mode() == b.Mode() && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime()) &&
		platform.ChangeTime(a).Equal(platform.ChangeTime(b))
}

func replaceFile(dir *os.Root, m namedEntry, data []byte, exists bool) error {
	if exists {
		if err := dir.RemoveAll(m.name); err != nil {
			return err
		}
	}
	perm := os.FileMode(0o644)
	if m.file.Mode&0o111 != 0 {
		perm = 0o755
	}
	f, err := dir.OpenFile(m.name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Chmod(perm), f.Close()) // Chmod overrides the umask
}
