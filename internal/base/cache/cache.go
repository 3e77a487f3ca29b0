// Package cache keeps downloads between runs.
//
// The cache is untrusted, because the job of a pull request may have written it. Entries are therefore never used in place: a caller
// gets a private copy, and verifies that. A cache that cannot be read or written only costs a download.
package cache

import (
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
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

// maxFile limits a download, in bytes.
const maxFile = 1 << 30

// A Download describes how to install a program from one large file. Only that file is cached: the checksums that verify it are
// downloaded every time.
type Download struct {
	// Name is the file's cache entry. Suffix is the end of its URL path, which distinguishes it among the requests of Install.
	Name, Suffix string
	// Temp is an existing private directory.
	Temp   string
	Client *http.Client
	// Install downloads and verifies the file with the given client. It is called again after it has refused a cached file.
	Install func(*http.Client) error
}

// Install runs download.Install with the cached file. If that fails, it runs it again with a real download, and caches the file
// once it is verified.
func (d Dir) Install(download Download) error {
	temp, err := os.MkdirTemp(download.Temp, "download-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	t := &transport{Download: download, file: filepath.Join(temp, "file"), cached: true}
	client := &http.Client{Transport: t}
	if d.Restore(download.Name, temp, func() bool { return download.Install(client) == nil }) {
		return nil
	}
	t.cached = false
	if err := download.Install(client); err != nil {
		return err
	}
	d.Save(download.Name, temp)
	return nil
}

// A transport serves the request for the large file from a local copy. Unless cached is set, it downloads that copy first. Other
// requests go to the network.
type transport struct {
	Download
	file   string
	cached bool
}

func (t *transport) RoundTrip(request *http.Request) (*http.Response, error) {
	if !strings.HasSuffix(request.URL.Path, t.Suffix) {
		return t.Client.Do(request) //nolint:gosec // the installer chose this URL
	}
	if !t.cached {
		response, err := t.Client.Do(request) //nolint:gosec // as above; the client follows redirects
		if err != nil || response.StatusCode != http.StatusOK {
			return response, err
		}
		if err := t.store(response.Body); err != nil {
			return nil, err
		}
	}
	file, err := os.Open(t.file)
	if err != nil {
		return nil, err
	}
	// hc-install requires this content type.
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/zip"}}, Body: file, Request: request}, nil
}

// store writes a response body to the local copy. A body longer than maxFile is truncated, and then fails verification.
func (t *transport) store(body io.ReadCloser) error {
	defer func() { _ = body.Close() }()
	if err := os.MkdirAll(filepath.Dir(t.file), 0o700); err != nil {
		return err
	}
	file, err := os.Create(t.file)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, io.LimitReader(body, maxFile))
	return errors.Join(err, file.Close())
}
