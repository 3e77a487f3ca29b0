package gitstate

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

	"github.com/go-git/go-git/v5/plumbing/filemode"
)

// A Worktree holds the tracked and the untracked, non-ignored files of the working directory. The list is fixed at
// creation and content is read on demand. Symbolic links cannot lead outside the directory.
type Worktree struct {
	files
	dir *os.Root
}

var (
	_ fs.ReadFileFS = (*Worktree)(nil)
	_ fs.ReadDirFS  = (*Worktree)(nil)
	_ fs.StatFS     = (*Worktree)(nil)
)

// Close releases the working directory.
func (w *Worktree) Close() error { return w.dir.Close() }

var errNoClone = errors.New("there is no clone to read the working directory of")

// WorktreeFiles lists the clone's working directory. The caller must close the result.
func (c *Clone) WorktreeFiles(ctx context.Context) (_ *Worktree, err error) {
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
	root := &tree{}
	realDirs := map[string]bool{".": true}
	for _, p := range paths {
		if !isRealDirectory(dir, path.Dir(p), realDirs) {
			continue // its directory was deleted or replaced
		}
		info, err := dir.Lstat(p)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, errors.Join(err, dir.Close())
		}
		root.insert(strings.Split(p, "/"), worktreeMode(info.Mode()))
	}
	return &Worktree{files: files{root: root, content: workingFiles{dir}}, dir: dir}, nil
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

// insert adds a file to a tree that is still being built, as one chunk. Paths must come in byte order.
func (t *tree) insert(names []string, mode filemode.FileMode) {
	if len(t.chunks) == 0 {
		t.chunks = [][]entry{nil}
	}
	entries := &t.chunks[0]
	name := names[0]
	isDir := len(names) > 1
	at, exists := slices.BinarySearchFunc(*entries, name, func(e entry, name string) int { return compareEntries(e.name, e.dir != nil, name, isDir) })
	if !exists {
		e := entry{name: name, mode: mode}
		if isDir {
			e.mode = filemode.Dir
			e.dir = &tree{}
		}
		*entries = slices.Insert(*entries, at, e)
	}
	if isDir {
		(*entries)[at].dir.insert(names[1:], mode)
	}
}

// worktreeMode converts a file mode to the mode of a Git tree entry.
func worktreeMode(m fs.FileMode) filemode.FileMode {
	switch {
	case m&fs.ModeSymlink != 0:
		return filemode.Symlink
	case !m.IsRegular(): // a submodule's directory, or a device
		return filemode.Submodule
	case m&0o111 != 0:
		return filemode.Executable
	default:
		return filemode.Regular
	}
}

// workingFiles reads content from the working directory.
type workingFiles struct{ root *os.Root }

func (d workingFiles) read(name string, _ entry) ([]byte, error) {
	if _, err := d.size(name, entry{}); err != nil {
		return nil, err
	}
	return d.root.ReadFile(name)
}

// size returns the size of a file, or an error if the path is no longer a regular file.
func (d workingFiles) size(name string, _ entry) (int64, error) {
	info, err := d.root.Lstat(name)
	if err != nil {
		return 0, err
	}
	if !info.Mode().IsRegular() {
		return 0, errNotRegular
	}
	return info.Size(), nil
}

func (d workingFiles) link(name string, _ entry) (string, error) { return d.root.Readlink(name) }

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
