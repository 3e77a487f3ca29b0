// Package cache keeps downloads between runs.
//
// The cache is untrusted, because the job of a pull request may have written it. Entries are therefore never used in place: a caller
// gets a private copy, and verifies that. A cache that cannot be read or written only costs a download.
package cache

import (
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"time"
)

// maxUnused is the time after which an unused entry is removed.
const maxUnused = 30 * 24 * time.Hour

// A Dir is the directory of a cache, which several processes may share. The empty Dir caches nothing. Each entry is a
// subdirectory of regular files.
type Dir string

func (d Dir) entry(name string) string { return filepath.Join(string(d), url.QueryEscape(name)) }

// Restore copies the named entry into the new directory to, and reports whether verify accepts the copy. It removes a copy that
// is incomplete or not accepted.
func (d Dir) Restore(name, to string, verify func() bool) bool {
	if _, err := os.Stat(d.entry(name)); d == "" || err != nil {
		return false
	}
	// The wrapper hides the method ReadLink, so that the copy fails on a symbolic link.
	if os.CopyFS(to, struct{ fs.FS }{os.DirFS(d.entry(name))}) != nil || !verify() {
		_ = os.RemoveAll(to)
		return false
	}
	_ = os.Chtimes(d.entry(name), time.Time{}, time.Now()) // mark it as used; at worst it expires early
	return true
}

// Save replaces an entry with a copy of the directory from, and removes the entries that are no longer used. It ignores errors,
// because a missing entry only costs a download.
func (d Dir) Save(name, from string) {
	if d == "" || os.MkdirAll(string(d), 0o755) != nil {
		return
	}
	staging, err := os.MkdirTemp(string(d), "new-")
	if err != nil {
		return
	}
	defer func() { _ = os.RemoveAll(staging) }()
	if os.CopyFS(staging, os.DirFS(from)) == nil && os.RemoveAll(d.entry(name)) == nil {
		_ = os.Rename(staging, d.entry(name))
	}
	d.removeUnused()
}

// removeUnused removes the entries that were last used more than maxUnused ago. After an error, a later run tries again.
func (d Dir) removeUnused() {
	entries, _ := os.ReadDir(string(d))
	for _, e := range entries {
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > maxUnused {
			_ = os.RemoveAll(filepath.Join(string(d), e.Name()))
		}
	}
}
