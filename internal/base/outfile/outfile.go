// Package outfile writes the files that a run leaves for users and later steps: reports, plans, outputs and summaries.
//
// A checkout is untrusted, so nothing is written through a symbolic link below one. Other paths are used as given. A checkout is
// a Git clone, or one of the directories that the caller passes as trees. When the process is root, new files belong to the owner
// of the directory that they are created in.
package outfile

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// A LinkError reports a symbolic link or an unexpected file type on a path below a checkout.
type LinkError struct {
	Path string // the file to write
	At   string // the offending path
	What string // its type
}

func (e *LinkError) Error() string {
	at := "it"
	if e.At != e.Path {
		at = e.At
	}
	return fmt.Sprintf("refuse to write %s: %s is %s; remove it from the checkout, or name a path outside of the repository", e.Path, at, e.What)
}

// Write creates or replaces a file and creates its parents. Below a checkout, the replacement is atomic.
func Write(path string, data []byte, mode fs.FileMode, trees ...string) error {
	return perform(path, trees, operation{
		outside: func(path string) error {
			if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
				return err
			}
			return os.WriteFile(path, data, mode)
		},
		below: func(root *os.Root, rel string) error {
			if err := makeDirectories(root, filepath.Dir(rel), 0o755); err != nil {
				return err
			}
			if err := replaceable(root, rel); err != nil {
				return err
			}
			fresh := filepath.Join(filepath.Dir(rel), ".gitopsctr-"+rand.Text())
			if err := create(root, fresh, data, mode); err != nil {
				return errors.Join(err, root.RemoveAll(fresh))
			}
			if err := root.Rename(fresh, rel); err != nil {
				return errors.Join(err, root.Remove(fresh))
			}
			return nil
		},
	})
}

// Create opens an empty file for writing, replacing any existing one. Its directory must exist.
func Create(path string, mode fs.FileMode, trees ...string) (*os.File, error) {
	var file *os.File
	err := perform(path, trees, operation{
		outside: func(path string) (err error) {
			file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, mode)
			return err
		},
		below: func(root *os.Root, rel string) (err error) {
			if err := withoutLinks(root, filepath.Dir(rel)); err != nil {
				return err
			}
			if err := replaceable(root, rel); err != nil {
				return err
			}
			if err := root.Remove(rel); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			file, err = root.OpenFile(rel, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
			return err
		},
	})
	return file, err
}

// CreateNew is like Create, but fails with [fs.ErrExist] if the path exists.
func CreateNew(path string, mode fs.FileMode, trees ...string) (*os.File, error) {
	var file *os.File
	err := perform(path, trees, operation{
		outside: func(path string) (err error) {
			file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
			return err
		},
		below: func(root *os.Root, rel string) (err error) {
			if err := withoutLinks(root, filepath.Dir(rel)); err != nil {
				return err
			}
			file, err = root.OpenFile(rel, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
			return err
		},
	})
	return file, err
}

// Append appends to a file, creating it if necessary.
func Append(path string, data []byte, mode fs.FileMode, trees ...string) error {
	const flags = os.O_APPEND | os.O_CREATE | os.O_WRONLY
	return perform(path, trees, operation{
		outside: func(path string) error {
			file, err := os.OpenFile(path, flags, mode)
			if err != nil {
				return err
			}
			return writeAndClose(file, data)
		},
		below: func(root *os.Root, rel string) error {
			if err := withoutLinks(root, filepath.Dir(rel)); err != nil {
				return err
			}
			if err := replaceable(root, rel); err != nil {
				return err
			}
			file, err := root.OpenFile(rel, flags, mode)
			if err != nil {
				return err
			}
			return writeAndClose(file, data)
		},
	})
}

// MkdirAll creates a directory and its parents.
func MkdirAll(path string, mode fs.FileMode, trees ...string) error {
	return perform(path, trees, operation{
		outside: func(path string) error { return os.MkdirAll(path, mode) },
		below:   func(root *os.Root, rel string) error { return makeDirectories(root, rel, mode) },
	})
}

// Remove removes a file if it exists.
func Remove(path string, trees ...string) error {
	err := perform(path, trees, operation{
		outside: os.Remove,
		below: func(root *os.Root, rel string) error {
			if err := withoutLinks(root, filepath.Dir(rel)); err != nil {
				return err
			}
			return root.Remove(rel) // removes a link, not its target
		},
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// An operation has one implementation for paths outside a checkout, and one for paths below it.
type operation struct {
	outside func(path string) error
	below   func(root *os.Root, rel string) error
}

// perform runs an operation on a path, and gives the files that it creates to the owner of their directory.
func perform(path string, trees []string, op operation) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	return InheritOwner(path, func() error { return op.run(path, trees) })
}

// run calls the implementation that fits an absolute path. It makes the paths in a LinkError absolute.
func (op operation) run(path string, trees []string) (err error) {
	base := checkoutOf(path, trees)
	if base == "" {
		return op.outside(path)
	}
	rel, err := filepath.Rel(base, path)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(base)
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	defer func() { err = errors.Join(err, root.Close()) }()
	err = op.below(root, rel)
	if link, ok := errors.AsType[*LinkError](err); ok {
		link.Path = path
		link.At = filepath.Join(base, link.At)
	}
	return err
}

// checkoutOf returns the outermost of the trees that contains path, or else the nearest clone, or "".
func checkoutOf(path string, trees []string) string {
	var existing []fs.FileInfo
	for _, tree := range trees {
		if info, err := os.Stat(tree); tree != "" && err == nil {
			existing = append(existing, info)
		}
	}
	var outermostTree, nearestClone string
	for dir := filepath.Dir(path); ; dir = filepath.Dir(dir) {
		if info, err := os.Stat(dir); err == nil {
			for _, tree := range existing {
				if os.SameFile(info, tree) {
					outermostTree = dir
				}
			}
		}
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil && nearestClone == "" {
			nearestClone = dir
		}
		if dir == filepath.Dir(dir) {
			break
		}
	}
	return cmp.Or(outermostTree, nearestClone)
}

// withoutLinks checks that every component of a path is a directory.
func withoutLinks(root *os.Root, rel string) error {
	if rel == "." {
		return nil
	}
	if err := withoutLinks(root, filepath.Dir(rel)); err != nil {
		return err
	}
	switch info, err := root.Lstat(rel); {
	case err != nil, info.IsDir():
		return err
	case info.Mode()&fs.ModeSymlink != 0:
		return &LinkError{At: rel, What: "a symbolic link"}
	}
	return &LinkError{At: rel, What: "not a directory"}
}

// makeDirectories creates a directory and its parents. It fails if any of them is a symbolic link.
func makeDirectories(root *os.Root, rel string, mode fs.FileMode) error {
	if err := withoutLinks(root, rel); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := root.MkdirAll(rel, mode); err != nil {
		return err
	}
	return withoutLinks(root, rel)
}

// replaceable checks that a path is missing or a regular file.
func replaceable(root *os.Root, rel string) error {
	info, err := root.Lstat(rel)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.Mode()&fs.ModeSymlink != 0:
		return &LinkError{At: rel, What: "a symbolic link"}
	case !info.Mode().IsRegular():
		return &LinkError{At: rel, What: "not a regular file"}
	}
	return nil
}

// create writes a new file. It fails if the path exists.
func create(root *os.Root, rel string, data []byte, mode fs.FileMode) error {
	file, err := root.OpenFile(rel, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if err != nil {
		return err
	}
	return writeAndClose(file, data)
}

func writeAndClose(file *os.File, data []byte) error {
	_, err := file.Write(data)
	return errors.Join(err, file.Close())
}
