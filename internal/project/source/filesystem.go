package source

import (
	"errors"
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A FileSystem is an Index as an [fs.FS] that follows symbolic links. A link that dangles or leaves the tree does not exist.
type FileSystem struct{ index *Index }

var (
	_ fs.ReadFileFS = FileSystem{}
	_ fs.ReadDirFS  = FileSystem{}
)

// FileSystem returns the tree as a file system.
func (x *Index) FileSystem() FileSystem { return FileSystem{x} }

// ID identifies the content at a path, including link targets, across trees. It is "" if the tree has no blob IDs, and
// "missing" for a missing path.
func (f FileSystem) ID(name string) string { return f.index.ID(name) }

// Real resolves the links in a path. It returns false for a missing path.
func (f FileSystem) Real(name string) (string, bool) { return f.index.Real(name) }

// Open implements fs.FS.
func (f FileSystem) Open(name string) (fs.File, error) {
	e, err := f.entry("open", name)
	if err != nil {
		return nil, err
	}
	info := gitstate.FileInfo(path.Base(name), e.fileMode())
	if e.dir() {
		entries, err := f.ReadDir(name)
		return gitstate.OpenDirectory(info, entries), err
	}
	data, err := f.ReadFile(name)
	return gitstate.OpenFile(info, data), err
}

// ReadFile implements fs.ReadFileFS.
func (f FileSystem) ReadFile(name string) ([]byte, error) {
	e, err := f.entry("read", name)
	if err != nil {
		return nil, err
	}
	if e.dir() || e.file.Mode == ModeSubmodule {
		return nil, &fs.PathError{Op: "read", Path: name, Err: errors.New("is not a file")}
	}
	return f.index.tree.ReadFile(e.file.Path)
}

// ReadDir implements fs.ReadDirFS. Links are described as their targets, and broken ones are omitted.
func (f FileSystem) ReadDir(name string) ([]fs.DirEntry, error) {
	e, err := f.entry("readdir", name)
	if err != nil {
		return nil, err
	}
	if !e.dir() {
		return nil, &fs.PathError{Op: "readdir", Path: name, Err: errors.New("is not a directory")}
	}
	out := make([]fs.DirEntry, 0, len(e.children))
	for _, child := range e.children {
		if target, err := f.index.follow(child.entry); err == nil && target != nil {
			out = append(out, fs.FileInfoToDirEntry(gitstate.FileInfo(child.name, target.fileMode())))
		}
	}
	return out, nil
}

func (f FileSystem) entry(op, name string) (*entry, error) {
	if !fs.ValidPath(name) {
		return nil, &fs.PathError{Op: op, Path: name, Err: fs.ErrInvalid}
	}
	e, err := f.index.lookup(name)
	if err != nil || e == nil {
		return nil, &fs.PathError{Op: op, Path: name, Err: fs.ErrNotExist}
	}
	return e, nil
}

// fileMode returns the mode of an entry that is not a link.
func (e *entry) fileMode() fs.FileMode {
	switch e.file.Mode {
	case ModeDir:
		return fs.ModeDir | 0o755
	case ModeSubmodule:
		return fs.ModeIrregular
	case ModeExecutable:
		return 0o755
	}
	return 0o644
}
