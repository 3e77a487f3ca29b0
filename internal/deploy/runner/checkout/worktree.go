package checkout

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// CheckWorktree looks for files in the user's working tree that the tool would use but that the checkout lacks. It returns
// an error if the result would be wrong without them, and warns otherwise.
func (c *Checkout) CheckWorktree(ctx context.Context) error {
	if c.call.Warn == nil || c.sources.Root == "" {
		return nil
	}
	w := c.worktree(ctx)
	return errors.Join(c.checkUntracked(w), c.checkConverted(w))
}

// A worktree is the user's working tree, compared with one checkout.
type worktree struct {
	root     string
	checkout *Checkout
	// head returns the tree of HEAD, or nil.
	head func() *source.Index
	// unignored returns the paths that Git does not ignore, or nil if they are unknown.
	unignored func() *source.Paths
}

func (c *Checkout) worktree(ctx context.Context) worktree {
	s := c.sources
	return worktree{root: s.Root, checkout: c,
		head: sync.OnceValue(func() *source.Index {
			head, known := s.Store.Known(ctx, "HEAD")
			if !known {
				return nil
			}
			index, _ := s.Index(ctx, head.Revision()) // without it, more files count as untracked
			return index
		}),
		unignored: sync.OnceValue(func() *source.Paths {
			files, err := s.Store.Clone.WorktreeFiles(ctx)
			if err != nil {
				return nil
			}
			defer func() { _ = files.Close() }()
			paths := &source.Paths{}
			for _, file := range files.Files() {
				paths.Add(file.Path)
			}
			return paths
		})}
}

// lacking returns those of the named files that the working tree has and the checkout lacks, sorted. Files that are committed at HEAD do
// not count, because a Unit may be pinned to a commit from before they were added.
func (w worktree) lacking(names []string) (files []driver.LocalFile) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if _, committed := w.checkout.index.Real(name); committed || w.root == "" {
			continue
		}
		file, exists := w.file(name)
		if !exists {
			continue
		}
		if _, err := os.Lstat(filepath.Join(w.checkout.Dir(), name)); err == nil {
			continue // it was created in the checkout too, for example by spec.prepare
		}
		if head := w.head(); head != nil {
			if _, committed := head.Real(name); committed {
				continue
			}
		}
		files = append(files, file)
	}
	return files
}

// file describes a path of the working tree. exists is true for a regular file and for a directory that is not empty.
func (w worktree) file(name string) (_ driver.LocalFile, exists bool) {
	at := filepath.Join(w.root, name)
	info, err := os.Stat(at)
	if err != nil {
		return driver.LocalFile{}, false
	}
	return driver.LocalFile{
		Path: name, Dir: info.IsDir(),
		Read:    func() ([]byte, error) { return os.ReadFile(at) },
		Ignored: func() bool { return w.unignored() != nil && !w.unignored().Overlaps(name) },
	}, info.Mode().IsRegular() || (info.IsDir() && len(w.entries(name)) > 0)
}

// entries returns the paths in a directory.
func (w worktree) entries(dir string) (names []string) {
	entries, _ := os.ReadDir(filepath.Join(w.root, dir)) // a sparse or older working tree may lack it
	for _, entry := range entries {
		if entry.Name() != ".git" {
			names = append(names, path.Join(dir, entry.Name()))
		}
	}
	return names
}

// named guesses the paths that shell commands refer to. It takes each word for a path relative to source.path, and returns
// the paths from the repository root.
func (c *Checkout) named(texts []string) (names []string) {
	for _, text := range texts {
		for _, word := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t\n\"'`;=|&()<>,@", r) }) {
			word, _, _ = strings.Cut(word, "/*")
			if name := path.Join(c.inputs.dir, word); !path.IsAbs(word) && fs.ValidPath(name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// namedBySpec guesses the paths that the strings in the Unit's spec refer to.
func (c *Checkout) namedBySpec() []string {
	return c.named(resource.SpecValues(c.call.Spec).Texts())
}
