// Package authored says what an authored document is, for everyone who reads one: validate, apply, plan, promotions and
// inspection, from the worktree and from commits. It knows names, links and sizes; what stands in a document is for others.
//
// Its central idea: a worktree and a commit are the same kind of tree. Symbolic links are followed in it, by one rule, and
// never out of it: what one reader reads all others read, and what one refuses all others refuse. A document that is there and
// is not read would count as one that was removed, and its Unit would be destroyed; so nothing is passed over without a word.
package authored

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// Files are what a tree is made of: a directory opened by [os.OpenRoot], or a commit. Lstat and ReadLink follow no link.
type Files interface {
	fs.FS
	fs.ReadLinkFS
}

// A Tree reads files through symbolic links that stay within it. It may be used concurrently. A link that leads out, or
// nowhere, is a *document.Error about the path that was asked for; it never counts as a file that does not exist.
type Tree struct {
	files Files
	// home is the directory of the Project document.
	home string

	mu   sync.Mutex
	dirs map[string]string // directory → the same without links
}

var (
	_ fs.ReadDirFS  = (*Tree)(nil)
	_ fs.ReadFileFS = (*Tree)(nil)
	_ fs.StatFS     = (*Tree)(nil)
)

// Follow makes a Tree of files.
func Follow(files Files) *Tree {
	return &Tree{files: files, home: ".", dirs: map[string]string{".": "."}}
}

// Of is the same tree for the Project whose document is in the directory dir.
func (t *Tree) Of(dir string) *Tree {
	return &Tree{files: t.files, home: path.Clean(dir), dirs: map[string]string{".": "."}}
}

// Home is the directory of the Project document, "." for the root.
func (t *Tree) Home() string { return t.home }

// Open opens a file or directory.
func (t *Tree) Open(name string) (fs.File, error) {
	at, err := t.Resolve(name)
	if err != nil {
		return nil, err
	}
	return t.files.Open(at)
}

// Stat describes what a path leads to.
func (t *Tree) Stat(name string) (fs.FileInfo, error) {
	_, info, err := t.look(name)
	return info, err
}

// ReadFile reads a document. Pipes, devices and submodules are refused, and files that are larger than a document may be.
func (t *Tree) ReadFile(name string) ([]byte, error) {
	at, info, err := t.look(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, &document.Error{File: name, Message: "is " + kindOf(info.Mode()) + " and not a regular file",
			Fix: "put a file in its place"}
	}
	if info.Sys() != nil { // a file on disk: its size costs nothing
		if err := document.CheckSize(name, info.Size()); err != nil {
			return nil, err
		}
	}
	return fs.ReadFile(t.files, at)
}

// ReadDir lists a directory, sorted by name. An entry that is a link is described as what it leads to; one that leads nowhere
// or out of the tree stays a link, and whoever opens it is told why.
func (t *Tree) ReadDir(name string) ([]fs.DirEntry, error) {
	at, err := t.Resolve(name)
	if err != nil {
		return nil, err
	}
	entries, err := fs.ReadDir(t.files, at)
	if err != nil {
		return nil, err
	}
	for i, entry := range entries {
		if entry.Type()&fs.ModeSymlink == 0 {
			continue
		}
		if info, err := t.Stat(path.Join(name, entry.Name())); err == nil {
			entries[i] = linkedEntry{entry.Name(), info}
		}
	}
	return entries, nil
}

// linkedEntry is what a link leads to, by the name of the link.
type linkedEntry struct {
	name string
	fs.FileInfo
}

func (e linkedEntry) Name() string               { return e.name }
func (e linkedEntry) Type() fs.FileMode          { return e.Mode().Type() }
func (e linkedEntry) Info() (fs.FileInfo, error) { return e.FileInfo, nil }

// maxLinks is how many symbolic links one path may pass, as in Linux.
const maxLinks = 40

// Resolve returns the path of the same file or directory without links in it.
func (t *Tree) Resolve(name string) (string, error) {
	at, _, err := t.find(name)
	return at, err
}

// look resolves a path and describes what is there.
func (t *Tree) look(name string) (at string, info fs.FileInfo, err error) {
	if at, info, err = t.find(name); err == nil && info == nil {
		info, err = t.files.Lstat(at)
	}
	return at, info, err
}

// find resolves a path; info is nil when that needed no look at the files.
func (t *Tree) find(name string) (at string, info fs.FileInfo, err error) {
	if !fs.ValidPath(strings.ToValidUTF8(name, "?")) { // Git allows names that are not UTF-8
		return "", nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrInvalid}
	}
	links := 0
	return t.resolve(name, name, &links)
}

// resolve resolves a path that was come to from the path that the caller asked for. What was looked at on the way is info, so that nobody
// has to look again: the way to a file is opened directory by directory each time.
func (t *Tree) resolve(asked, name string, links *int) (at string, info fs.FileInfo, err error) {
	if name == "." {
		return ".", nil, nil
	}
	t.mu.Lock()
	known, ok := t.dirs[name]
	t.mu.Unlock()
	if ok {
		return known, nil, nil
	}
	dir, _, err := t.resolve(asked, path.Dir(name), links)
	if err != nil {
		return "", nil, err
	}
	at = path.Join(dir, path.Base(name))
	if info, err = t.files.Lstat(at); err != nil {
		return "", nil, err
	}
	if info.Mode()&fs.ModeSymlink != 0 {
		if at, err = t.target(asked, at, links); err != nil {
			return "", nil, err
		}
		if info, err = t.files.Lstat(at); err != nil {
			return "", nil, err
		}
	}
	if info.IsDir() {
		t.mu.Lock()
		t.dirs[name] = at
		t.mu.Unlock()
	}
	return at, info, nil
}

// target is where a link leads, without links.
func (t *Tree) target(asked, link string, links *int) (string, error) {
	text, err := t.files.ReadLink(link)
	if err != nil {
		return "", err
	}
	fault := func(message, fix string) error {
		shown := ""
		if link != asked {
			shown = link + " "
		}
		return &document.Error{File: asked, Message: fmt.Sprintf("%sis a symbolic link to %q, which %s", shown, text, message), Fix: fix}
	}
	leaves := fault("leads out of the repository", "replace the link with its target, or with a relative link within the repository")
	if *links++; *links > maxLinks {
		return "", fault("leads round in a circle", "correct or remove the link")
	}
	if path.IsAbs(text) {
		return "", leaves
	}
	at := path.Dir(link)
	for part := range strings.SplitSeq(text, "/") {
		switch part {
		case "", ".":
			continue
		case "..":
			if at == "." {
				return "", leaves
			}
			at = path.Dir(at)
			continue
		}
		if at, _, err = t.resolve(asked, path.Join(at, part), links); errors.Is(err, fs.ErrNotExist) {
			return "", fault("does not exist", "correct or remove the link")
		} else if err != nil {
			return "", err
		}
	}
	return at, nil
}

// kindOf names what is no regular file.
func kindOf(mode fs.FileMode) string {
	switch {
	case mode.IsDir():
		return "a directory"
	case mode&fs.ModeIrregular != 0:
		return "a submodule"
	case mode&fs.ModeNamedPipe != 0:
		return "a pipe"
	case mode&fs.ModeSocket != 0:
		return "a socket"
	}
	return "a device"
}
