package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// FileTime is the time that everything in a checkout has, as seconds since 1970 (1980-01-02, UTC). With one time for all, what is
// made of equal sources is equal, whatever commit, runner and cache it comes from. It is not the epoch itself, because
// zip files begin with 1980, in every time zone: with an older file the zip libraries of several languages fail.
const FileTime int64 = 315619200

// Checkout writes the whole tree into a directory, which must exist and be empty: content, execute bits and symbolic
// links. Modes are 0644 and 0755 whatever the umask, and all times are FileTime. A link that leads out of the tree is left out, and a submodule becomes an empty directory. Nothing is written
// outside dir.
func (x *Index) Checkout(ctx context.Context, dir string) error {
	return x.checkout(ctx, dir, ".", x.root, false)
}

// CheckoutAll is as Checkout, with the links that lead out of the tree: what git itself checks out. It is for a directory that is packed
// and sent somewhere else, where such a link means another file. Whoever reads in it must not follow links out of it.
func (x *Index) CheckoutAll(ctx context.Context, dir string) error {
	return x.checkout(ctx, dir, ".", x.root, true)
}

// CheckoutUnit writes what a Unit works on: the whole tree, because a Unit may reach beside its source (terraform modules
// in "../modules"), or without whole only what is at and below sourcePath. Unlike Checkout it refuses a link at or below
// sourcePath that leads out of the tree, with an *InputError.
func (x *Index) CheckoutUnit(ctx context.Context, dir, sourcePath string, whole bool) error {
	at, err := x.unitSource(sourcePath)
	if err != nil {
		return err
	}
	// Behind a link the source is elsewhere, and the path to it would be missing.
	if whole || at.file.Path != path.Clean(sourcePath) {
		return x.checkout(ctx, dir, ".", x.root, false)
	}
	if !at.dir() {
		return x.checkout(ctx, dir, path.Dir(at.file.Path), only(at), false)
	}
	return x.checkout(ctx, dir, at.file.Path, at, false)
}

// only returns a directory with a single entry.
func only(e *entry) *entry {
	return &entry{file: e.parent.file, children: []member{{path.Base(e.file.Path), e}}}
}

// unitSource finds sourcePath and checks that no link at or below it leads out of the tree.
func (x *Index) unitSource(sourcePath string) (*entry, error) {
	if err := CheckPath(sourcePath); err != nil {
		return nil, err
	}
	at, err := x.lookup(sourcePath)
	if err == nil && at == nil {
		err = ErrMissing
	}
	if err == nil {
		err = x.checkLinks(at)
	}
	if err != nil {
		return nil, inputError(sourcePath, err)
	}
	return at, nil
}

func (x *Index) checkLinks(e *entry) error {
	if _, err := x.follow(e); err != nil {
		return err
	}
	for _, child := range e.children {
		if err := x.checkLinks(child.entry); err != nil {
			return err
		}
	}
	return nil
}

func (x *Index) checkout(ctx context.Context, dir, below string, e *entry, all bool) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return fmt.Errorf("check out the source: %w", err)
	}
	defer func() { _ = root.Close() }()
	if below != "." {
		if err := root.MkdirAll(below, 0o755); err != nil {
			return fmt.Errorf("check out the source: %w", err)
		}
	}
	if err := x.writeBelow(ctx, root, below, e, all); err != nil {
		return err
	}
	for at := below; at != "."; {
		if err := root.Chmod(at, 0o755); err != nil {
			return fmt.Errorf("check out the source: %w", err)
		}
		at = path.Dir(at)
		if err := setTimes(root, at); err != nil {
			return fmt.Errorf("check out the source: %w", err)
		}
	}
	return nil
}

// setTimes gives FileTime to what is at a path below a directory, which may be a link.
func setTimes(dir *os.Root, name string) (err error) {
	at, err := dir.Open(path.Dir(name))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, at.Close()) }()
	return stamp(at, path.Base(name))
}

// stamp gives FileTime to an entry of an open directory; "." is the directory itself. No link is followed.
func stamp(dir *os.File, name string) error {
	if err := platform.SetTimes(dir, name, time.Unix(FileTime, 0)); err != nil {
		return &os.PathError{Op: "set the times of", Path: name, Err: err}
	}
	return nil
}

func (x *Index) writeBelow(ctx context.Context, parent *os.Root, name string, e *entry, all bool) error {
	dir, err := parent.OpenRoot(name)
	if err != nil {
		return fmt.Errorf("check out %s: %w", e.file.Path, err)
	}
	defer func() { _ = dir.Close() }()
	opened, err := dir.Open(".")
	if err != nil {
		return fmt.Errorf("check out %s: %w", e.file.Path, err)
	}
	defer func() { _ = opened.Close() }()
	for _, child := range e.children {
		name := child.name
		if err := ctx.Err(); err != nil {
			return err
		}
		if child.dir() {
			if err := makeDir(dir, name); err != nil {
				return fmt.Errorf("check out %s: %w", child.file.Path, err)
			}
			if err := x.writeBelow(ctx, dir, name, child.entry, all); err != nil {
				return err
			}
			continue
		}
		if err := x.write(dir, opened, name, child.entry, all); err != nil {
			return fmt.Errorf("check out %s: %w", child.file.Path, err)
		}
	}
	if err := stamp(opened, "."); err != nil { // last: every entry that is made changes it
		return fmt.Errorf("check out %s: %w", e.file.Path, err)
	}
	return nil
}

// makeDir makes a directory with the same mode under every umask.
func makeDir(dir *os.Root, name string) error {
	return errors.Join(dir.Mkdir(name, 0o755), dir.Chmod(name, 0o755))
}

// write makes one file that is not a directory, in dir, which opened is too; all keeps links that lead out of the tree. The name has no slash and must not exist, so that no link is followed.
func (x *Index) write(dir *os.Root, opened *os.File, name string, e *entry, all bool) error {
	switch e.file.Mode {
	case ModeSubmodule:
		return errors.Join(makeDir(dir, name), stamp(opened, name))
	case ModeSymlink:
		if _, err := x.follow(e); errors.Is(err, ErrLeavesTree) && !all {
			return nil
		} else if err != nil && !errors.Is(err, ErrLeavesTree) {
			return err
		}
		text, err := x.linkText(e.file.Path)
		if err != nil {
			return err
		}
		if err := dir.Symlink(text, name); err != nil {
			return err
		}
		return stamp(opened, name)
	}
	data, err := x.tree.ReadFile(e.file.Path)
	if err != nil {
		return err
	}
	perm := os.FileMode(0o644)
	if e.file.Mode&0o111 != 0 {
		perm = 0o755
	}
	f, err := dir.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Chmod(perm), f.Close()); err != nil { // the mode once more: the umask had a say in the first
		return err
	}
	return stamp(opened, name)
}
