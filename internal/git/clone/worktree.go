package clone

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
)

// A Worktree holds the tracked and the untracked, non-ignored files of the working directory. The list is fixed at
// creation and content is read on demand. Symbolic links cannot lead outside the directory.
type Worktree struct {
	dir   *os.Root
	files []File
	modes map[string]fs.FileMode // of the files and of the directories above them, by path
}

// A File is one path of a [Worktree] that is not a directory.
type File struct {
	// Path is slash-separated and relative to the root.
	Path string
	// Mode is 0644 or 0755 for a regular file. It has fs.ModeSymlink for a symbolic link, and fs.ModeIrregular for a submodule or a device.
	Mode fs.FileMode
}

var (
	errNoClone    = errors.New("there is no clone to read the working directory of")
	errNotRegular = errors.New("not a regular file")
)

// WorktreeFiles lists the clone's working directory. The caller must close the result.
func (c *Clone) WorktreeFiles(ctx context.Context) (*Worktree, error) {
	if c == nil {
		return nil, errNoClone
	}
	paths, err := c.listFiles(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the working directory: %w", err)
	}
	dir, err := os.OpenRoot(c.root)
	if err != nil {
		return nil, fmt.Errorf("open the working directory: %w", err)
	}
	files, err := existingFiles(dir, paths)
	if err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return &Worktree{dir: dir, files: files, modes: modesOf(files)}, nil
}

// Close releases the working directory.
func (w *Worktree) Close() error { return w.dir.Close() }

// Files lists the files, sorted by path.
func (w *Worktree) Files() []File { return slices.Clone(w.files) }

// ReadFile reads a regular file.
func (w *Worktree) ReadFile(name string) (data []byte, err error) {
	if _, err = w.statRegular(name); err == nil {
		data, err = w.dir.ReadFile(name)
	}
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: name, Err: err}
	}
	return data, nil
}

// ReadLink returns the target of a symbolic link.
func (w *Worktree) ReadLink(name string) (string, error) {
	mode, err := w.listedMode(name)
	if err != nil {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: err}
	}
	if mode&fs.ModeSymlink == 0 {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: fs.ErrInvalid}
	}
	target, err := w.dir.Readlink(name)
	if err != nil {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: err}
	}
	return target, nil
}

// statRegular describes a path that was listed as a regular file, and still is one.
func (w *Worktree) statRegular(name string) (fs.FileInfo, error) {
	mode, err := w.listedMode(name)
	if err != nil {
		return nil, err
	}
	if !mode.IsRegular() {
		return nil, errNotRegular
	}
	info, err := w.dir.Lstat(name)
	if err == nil && !info.Mode().IsRegular() {
		return nil, errNotRegular
	}
	return info, err
}

// listedMode returns the mode that a path had when it was listed. Unlike io/fs, Git allows names that are not UTF-8.
func (w *Worktree) listedMode(name string) (fs.FileMode, error) {
	if !fs.ValidPath(strings.ToValidUTF8(name, "?")) {
		return 0, fs.ErrInvalid
	}
	mode, listed := w.modes[name]
	if !listed {
		return 0, fs.ErrNotExist
	}
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if !w.modes[dir].IsDir() { // as in a commit, no path exists below a file
			return 0, fs.ErrNotExist
		}
	}
	return mode, nil
}

// modesOf returns the modes of sorted files and of the directories above them, by path.
func modesOf(files []File) map[string]fs.FileMode {
	modes := map[string]fs.FileMode{".": fs.ModeDir}
	for _, f := range files {
		modes[f.Path] = f.Mode
		for dir := path.Dir(f.Path); modes[dir] == 0; dir = path.Dir(dir) {
			modes[dir] = fs.ModeDir
		}
	}
	return modes
}

// existingFiles returns those of the paths that are files or submodules in dir.
func existingFiles(dir *os.Root, paths []string) ([]File, error) {
	files := make([]File, 0, len(paths))
	realDirs := map[string]bool{".": true}
	for _, p := range paths {
		if !isRealDirectory(dir, path.Dir(p), realDirs) {
			continue // its directory was deleted or replaced
		}
		info, err := dir.Lstat(p)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, err
		}
		files = append(files, File{Path: p, Mode: trackedMode(info.Mode())})
	}
	// The index still lists a file that a directory has replaced. Unlike a submodule, that directory has listed files below it.
	return slices.DeleteFunc(files, func(f File) bool { return realDirs[f.Path] }), nil
}

// trackedMode reduces a file mode to the part that Git records.
func trackedMode(m fs.FileMode) fs.FileMode {
	switch {
	case m&fs.ModeSymlink != 0:
		return fs.ModeSymlink | 0o777
	case !m.IsRegular(): // a submodule's directory, or a device
		return fs.ModeIrregular
	case m&0o111 != 0:
		return 0o755
	}
	return 0o644
}

// isRealDirectory reports whether a path is a directory without symbolic links in it. It remembers answers in known.
func isRealDirectory(root *os.Root, dir string, known map[string]bool) bool {
	answer, ok := known[dir]
	if !ok {
		info, err := root.Lstat(dir)
		answer = err == nil && info.IsDir() && isRealDirectory(root, path.Dir(dir), known)
		known[dir] = answer
	}
	return answer
}

// listFiles lists tracked and untracked, not ignored paths, sorted. Paths need not exist.
func (c *Clone) listFiles(ctx context.Context) ([]string, error) {
	out, err := c.git(ctx, nil, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	if errors.Is(err, exec.ErrNotFound) {
		return c.listFilesWithoutGit(ctx)
	} else if err != nil {
		return nil, err
	}
	// A trailing slash marks a nested repository.
	paths := slices.DeleteFunc(splitNames(out), func(p string) bool { return strings.HasSuffix(p, "/") })
	slices.Sort(paths)
	return slices.Compact(paths), nil
}
