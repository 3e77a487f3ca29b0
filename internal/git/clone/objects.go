package clone

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ObjectDirs returns the clone's object directory and its alternates.
func (c *Clone) ObjectDirs() []string {
	if c == nil {
		return nil
	}
	return slices.Clone(c.objectDirs)
}

// Partial reports whether the clone was made with a filter, so that it may lack the files of its commits.
func (c *Clone) Partial() bool { return c != nil && c.partial }

// LacksHistory reports whether there is a clone that is shallow or partial.
func (c *Clone) LacksHistory() bool {
	if c == nil {
		return false
	}
	_, err := os.Stat(filepath.Join(c.commonDir, "shallow"))
	return err == nil || c.partial
}

// ShallowCommits returns the content of the file "shallow", which lists the commits whose parents the clone lacks. It is empty for a
// clone with its whole history.
func (c *Clone) ShallowCommits() ([]byte, error) {
	commits, err := os.ReadFile(filepath.Join(c.commonDir, "shallow"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return commits, err
}

// maxAlternateDepth is Git's own limit on alternates of alternates.
const maxAlternateDepth = 5

// addObjectDir adds an object directory and, as Git does, those that its alternates file names.
func (c *Clone) addObjectDir(dir string, depth int) error {
	info, err := os.Stat(dir)
	if err != nil && depth == 0 {
		return err
	}
	usable := err == nil && info.IsDir() && filepath.Base(dir) == "objects"
	if !usable || depth > maxAlternateDepth {
		return nil // missing objects are fetched from the remote
	}
	if slices.Contains(c.objectDirs, dir) {
		return nil
	}
	c.objectDirs = append(c.objectDirs, dir)
	if promisors, err := filepath.Glob(filepath.Join(dir, "pack", "*.promisor")); err == nil && len(promisors) > 0 {
		c.partial = true
	}
	alternates, err := os.ReadFile(filepath.Join(dir, "info", "alternates"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	for line := range strings.Lines(string(alternates)) {
		line = strings.TrimRight(line, "\r\n")
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		if err := c.addObjectDir(absoluteFrom(dir, line), depth+1); err != nil {
			return err
		}
	}
	return nil
}
