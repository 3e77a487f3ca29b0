package gitstate

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
)

// CommitWorktree returns a commit on top of HEAD with the working directory's edits, deletions and new files that are not
// ignored. If there are none, it returns HEAD. The commit exists only in the private store; the clone and its index are not
// changed.
func (s *Store) CommitWorktree(ctx context.Context) (_ *Snapshot, err error) {
	revision, err := s.Resolve(ctx, "HEAD")
	if err != nil {
		return nil, err
	}
	head, err := s.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	work, err := s.Clone.WorktreeFiles(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, work.Close()) }()

	files, err := s.filesToCommit(ctx, head, work)
	if err != nil {
		return nil, err
	}
	root := s.Committer.treeOfFiles(files)
	if root.id == head.root.id {
		return head, nil
	}
	return s.Committer.Commit(ctx, Tree{root}, []string{revision}, "Uncommitted changes")
}

// filesToCommit returns the files of the working directory by path, and stores the content of those that differ from head.
func (s *Store) filesToCommit(ctx context.Context, head *Snapshot, work *clone.Worktree) (map[string]File, error) {
	// Files that Git considers unchanged keep their blobs, whatever line-ending conversion or a sparse checkout did to them.
	modified, known := s.Clone.Modified(ctx, nil)
	files := map[string]File{}
	for _, f := range head.Files("") {
		_, changed := slices.BinarySearch(modified, f.Path)
		unchanged := known && !changed
		if unchanged || entryMode(f.Mode) == filemode.Submodule {
			files[f.Path] = f
		}
	}
	for _, listed := range work.Files() {
		f := File{Path: listed.Path, Mode: listed.Mode}
		if entryMode(f.Mode) == filemode.Submodule {
			if commit, checkedOut := s.Clone.SubmoduleHead(ctx, f.Path); checkedOut {
				f.Blob = commit
				files[f.Path] = f
			}
			continue
		}
		if _, unchanged := files[f.Path]; unchanged {
			continue
		}
		data, err := blobContent(work, listed)
		if err != nil {
			return nil, fmt.Errorf("read the working directory: %w", err)
		}
		f.Blob = s.objects.createBlob(data).String()
		files[f.Path] = f
	}
	return files, nil
}

// blobContent returns the bytes that Git stores for a file: its content, or the target of a symbolic link.
func blobContent(w *clone.Worktree, f clone.File) ([]byte, error) {
	if f.Mode&fs.ModeSymlink == 0 {
		return w.ReadFile(f.Path)
	}
	target, err := w.ReadLink(f.Path)
	return []byte(target), err
}

// treeOfFiles builds a tree from files by their relative paths. Unlike BuildTree, it keeps their modes.
func (c *Committer) treeOfFiles(files map[string]File) *tree {
	var entries []entry
	dirs := map[string]map[string]File{}
	for path, f := range files {
		name, rest, nested := strings.Cut(path, "/")
		if !nested {
			entries = append(entries, entry{name: name, mode: entryMode(f.Mode), id: plumbing.NewHash(f.Blob)})
			continue
		}
		if dirs[name] == nil {
			dirs[name] = map[string]File{}
		}
		dirs[name][rest] = f
	}
	for name, below := range dirs {
		dir := c.treeOfFiles(below)
		entries = append(entries, entry{name: name, mode: filemode.Dir, id: dir.id, dir: dir})
	}
	slices.SortFunc(entries, entry.compare)
	return c.objects.withChunks(newChunks(entries))
}

// entryMode converts a file mode to the mode of a Git tree entry.
func entryMode(m fs.FileMode) filemode.FileMode {
	switch {
	case m&fs.ModeSymlink != 0:
		return filemode.Symlink
	case !m.IsRegular():
		return filemode.Submodule
	case m&0o111 != 0:
		return filemode.Executable
	default:
		return filemode.Regular
	}
}
