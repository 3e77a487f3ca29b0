package engine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A worktree gives access to the files of the user's clone, and to no path outside it.
type worktree struct {
	store *gitstate.Store
	root  string
	dir   *os.Root
	// tree has the files in dir.
	tree *authored.Tree
	// listed has the files that Git does not ignore. It is nil until sources is first called.
	listed *clone.Worktree
}

// openWorktree opens the worktree of a store's clone. The search for the Project starts at the directory start.
func openWorktree(store *gitstate.Store, start string) (*worktree, error) {
	root := store.Clone.Root()
	dir, err := os.OpenRoot(root)
	if err != nil {
		return nil, fmt.Errorf("open the worktree: %w", err)
	}
	files, ok := dir.FS().(authored.Files)
	if !ok {
		return nil, errors.Join(fmt.Errorf("read the worktree: %w", errors.ErrUnsupported), dir.Close())
	}
	tree := authored.Follow(files)
	return &worktree{store: store, root: root, dir: dir, tree: tree.Of(environment.HomeOf(tree, directoryWithin(root, start)))}, nil
}

// directoryWithin returns dir as a slash-separated path relative to root, or "." if it is outside root.
func directoryWithin(root, dir string) string {
	if real, err := filepath.EvalSymlinks(dir); err == nil { // root has its symbolic links resolved too
		dir = real
	}
	if within, inside := authored.Within(root, dir); inside {
		return within
	}
	return "."
}

// sources returns the non-ignored files as a source tree. They are listed on first use, because most runs read a commit.
func (w *worktree) sources(ctx context.Context) (source.Tree, error) {
	if w.listed == nil {
		listed, err := w.store.Clone.WorktreeFiles(ctx)
		if err != nil {
			return nil, err
		}
		w.listed = listed
	}
	return source.OfWorktree(w.listed), nil
}

func (w *worktree) close() error {
	if w.listed == nil {
		return w.dir.Close()
	}
	return errors.Join(w.dir.Close(), w.listed.Close())
}
