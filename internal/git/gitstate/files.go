package gitstate

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/go-git/go-git/v5/plumbing/filemode"
)

// A File is one path of a [Snapshot] that is not a directory.
type File struct {
	// Path is slash-separated and relative to the root.
	Path string
	// Mode is 0644 or 0755 for regular files; has fs.ModeSymlink for symbolic links and fs.ModeIrregular for submodules,
	// which callers must refuse where a file is needed.
	Mode fs.FileMode
	// Blob is the Git ID of the content, 40 hexadecimal digits.
	Blob string
}

var errNotRegular = errors.New("not a regular file")

// Files lists the files at or below a path, sorted by path. "" and "." select all.
func (s *Snapshot) Files(prefix string) []File {
	prefix = path.Clean("./" + prefix)
	e, ok := s.root.find(prefix)
	if !ok {
		return nil
	}
	if e.dir == nil {
		return []File{{Path: prefix, Mode: fileMode(e), Blob: blobID(e)}}
	}
	base := prefix + "/"
	if prefix == "." {
		base = ""
	}
	out := make([]File, 0, e.dir.count())
	e.dir.walk(base, func(p string, e entry) { out = append(out, File{Path: p, Mode: fileMode(e), Blob: blobID(e)}) })
	return out
}

// Blob returns the blob ID of a file. It returns false for a missing file.
func (s *Snapshot) Blob(path string) (string, bool) {
	e, ok := s.root.find(path)
	if !ok || e.dir != nil || e.id.IsZero() {
		return "", false
	}
	return e.id.String(), true
}

// BlobID returns the Git ID of a file's content, or "" if there is no such file.
func (s *Snapshot) BlobID(path string) string {
	id, _ := s.Blob(path)
	return id
}

// Open implements [fs.FS]. Symbolic links are not followed.
func (s *Snapshot) Open(name string) (fs.File, error) {
	e, err := s.lookup("open", name)
	if err != nil {
		return nil, err
	}
	info, err := s.info(name, e)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	if e.dir != nil {
		return OpenDirectory(info, s.list(name, e.dir)), nil
	}
	data, err := s.regular(e)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	return OpenFile(info, data), nil
}

// ReadFile reads a regular file.
func (s *Snapshot) ReadFile(name string) ([]byte, error) {
	e, err := s.lookup("read", name)
	if err != nil {
		return nil, err
	}
	data, err := s.regular(e)
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: name, Err: err}
	}
	return data, nil
}

// ReadDir lists a directory, sorted by name.
func (s *Snapshot) ReadDir(name string) ([]fs.DirEntry, error) {
	e, err := s.lookup("readdir", name)
	if err != nil {
		return nil, err
	}
	if e.dir == nil {
		return nil, &fs.PathError{Op: "readdir", Path: name, Err: errors.New("not a directory")}
	}
	return s.list(name, e.dir), nil
}

// Stat describes a file or directory. Symbolic links are not followed.
func (s *Snapshot) Stat(name string) (fs.FileInfo, error) {
	e, err := s.lookup("stat", name)
	if err != nil {
		return nil, err
	}
	info, err := s.info(name, e)
	if err != nil {
		return nil, &fs.PathError{Op: "stat", Path: name, Err: err}
	}
	return info, nil
}

// Lstat is the same as Stat.
func (s *Snapshot) Lstat(name string) (fs.FileInfo, error) { return s.Stat(name) }

// ReadLink returns the target of a symbolic link.
func (s *Snapshot) ReadLink(name string) (string, error) {
	e, err := s.lookup("readlink", name)
	if err != nil {
		return "", err
	}
	if e.mode != filemode.Symlink {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: fs.ErrInvalid}
	}
	text, err := s.objects.blob(e.id)
	if err != nil {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: err}
	}
	return string(text), nil
}

// lookup finds a path. Unlike io/fs, Git allows names that are not UTF-8.
func (s *Snapshot) lookup(op, name string) (entry, error) {
	if !fs.ValidPath(strings.ToValidUTF8(name, "?")) {
		return entry{}, &fs.PathError{Op: op, Path: name, Err: fs.ErrInvalid}
	}
	e, ok := s.root.find(name)
	if !ok {
		return entry{}, &fs.PathError{Op: op, Path: name, Err: fs.ErrNotExist}
	}
	return e, nil
}

// regular returns the content of an entry, or an error if it is not a regular file.
func (s *Snapshot) regular(e entry) ([]byte, error) {
	if !fileMode(e).IsRegular() {
		return nil, errNotRegular
	}
	return s.objects.blob(e.id)
}

func (s *Snapshot) info(name string, e entry) (fileInfo, error) {
	info := fileInfo{name: path.Base(name), mode: fileMode(e)}
	if !info.mode.IsRegular() {
		return info, nil
	}
	var err error
	info.size, err = s.objects.EncodedObjectSize(e.id)
	return info, err
}

func (s *Snapshot) list(name string, t *tree) []fs.DirEntry {
	var out []fs.DirEntry
	for e := range t.all() {
		out = append(out, &dirEntry{snapshot: s, path: path.Join(name, e.name), entry: e})
	}
	slices.SortFunc(out, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return out
}

func fileMode(e entry) fs.FileMode {
	switch e.mode {
	case filemode.Dir:
		return fs.ModeDir | 0o755
	case filemode.Regular:
		return 0o644
	case filemode.Executable:
		return 0o755
	case filemode.Symlink:
		return fs.ModeSymlink | 0o777
	default:
		return fs.ModeIrregular
	}
}

func blobID(e entry) string {
	if e.id.IsZero() {
		return ""
	}
	return e.id.String()
}

type fileInfo struct {
	name string
	mode fs.FileMode
	size int64
}

func (i fileInfo) Name() string       { return i.name }
func (i fileInfo) Size() int64        { return i.size }
func (i fileInfo) Mode() fs.FileMode  { return i.mode }
func (i fileInfo) ModTime() time.Time { return time.Time{} }
func (i fileInfo) IsDir() bool        { return i.mode.IsDir() }
func (i fileInfo) Sys() any           { return nil }

type dirEntry struct {
	snapshot *Snapshot
	path     string
	entry    entry
}

func (d *dirEntry) Name() string               { return d.entry.name }
func (d *dirEntry) IsDir() bool                { return d.entry.dir != nil }
func (d *dirEntry) Type() fs.FileMode          { return fileMode(d.entry).Type() }
func (d *dirEntry) Info() (fs.FileInfo, error) { return d.snapshot.info(d.path, d.entry) }

// FileInfo returns the description of a file that has neither a size nor a time.
func FileInfo(name string, mode fs.FileMode) fs.FileInfo { return fileInfo{name: name, mode: mode} }

// OpenFile returns a file that is read from memory.
func OpenFile(info fs.FileInfo, data []byte) fs.File { return &openFile{info, bytes.NewReader(data)} }

// OpenDirectory returns a directory that is read from memory.
func OpenDirectory(info fs.FileInfo, entries []fs.DirEntry) fs.File { return &openDir{info, entries} }

type openFile struct {
	info fs.FileInfo
	*bytes.Reader
}

func (o *openFile) Stat() (fs.FileInfo, error) { return o.info, nil }
func (o *openFile) Close() error               { return nil }

type openDir struct {
	info    fs.FileInfo
	entries []fs.DirEntry // not yet read
}

func (o *openDir) Stat() (fs.FileInfo, error) { return o.info, nil }
func (o *openDir) Close() error               { return nil }
func (o *openDir) Read([]byte) (int, error) {
	return 0, &fs.PathError{Op: "read", Path: o.info.Name(), Err: errors.New("is a directory")}
}

func (o *openDir) ReadDir(n int) ([]fs.DirEntry, error) {
	if n > 0 && len(o.entries) == 0 {
		return nil, io.EOF
	}
	if n <= 0 || n > len(o.entries) {
		n = len(o.entries)
	}
	out := o.entries[:n]
	o.entries = o.entries[n:]
	return out, nil
}
