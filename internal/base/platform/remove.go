package platform

import (
	"io/fs"
	"os"
	"path/filepath"
)

// RemoveTree is os.RemoveAll for a path in which tools have worked. It also removes the user's read-only directories, such as those
// of Go's module cache. Directories of other users stay, and cause an error.
func RemoveTree(path string) error {
	if os.RemoveAll(path) == nil {
		return nil
	}
	// The walk follows no links, and visits a directory before it reads it. The second removal reports its failures.
	_ = filepath.WalkDir(path, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			_ = os.Chmod(name, 0o700)
		}
		return nil
	})
	return os.RemoveAll(path)
}
