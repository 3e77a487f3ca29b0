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
	makeWritable(path)
	return os.RemoveAll(path)
}

// makeWritable gives the owner full access to the directories at and below path. It ignores failures, which the removal then
// reports.
func makeWritable(path string) {
	parent := filepath.Dir(filepath.Clean(path))
	root, err := os.OpenRoot(parent)
	if err != nil {
		return
	}
	defer func() { _ = root.Close() }()
	// The walk follows no links, and visits a directory before it reads it.
	_ = filepath.WalkDir(path, func(name string, entry fs.DirEntry, err error) error {
		if isDir := err == nil && entry.IsDir(); !isDir {
			return nil
		}
		if rel, err := filepath.Rel(parent, name); err == nil {
			_ = root.Chmod(rel, 0o700)
		}
		return nil
	})
}
