// Package clone reads the user's clone: its configuration, its refs, its working directory and the location of its objects. It never writes
// there and never uses the network. Commits and trees are left to package gitstate, which layers its store over the clone's objects.
//
// It asks Git where it can, because only Git knows every format, and reads the files itself on a machine without Git. If another user
// owns the clone, no command from its configuration runs.
package clone

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// A Clone is the user's clone, which is only ever read. It is safe for concurrent use.
//
// A run without a clone has a nil Clone. The methods that describe refs, objects, addresses and the worktree treat that as empty;
// those that read the configuration or resolve a revision need a clone.
type Clone struct {
	root       string   // top level of the worktree
	gitDir     string   // holds HEAD and index
	commonDir  string   // holds config, refs and objects; equals gitDir outside linked worktrees
	objectDirs []string // the clone's object directory and its alternates, each named "objects"
	environ    []string // for Git commands; nil means the process's own
	// untrusted reports that another user owns the clone. Its credential helpers, filters and hooks must not run.
	untrusted bool
	partial   bool // objects may be missing because the clone was made with a filter

	// These are read on their first use.
	refList   func() (refList, error)
	gitConfig func() gitConfig

	symbolicMu   sync.Mutex
	symbolicRefs map[string]string // targets of the symbolic refs that were read
}

// Root returns the top level of the clone's worktree, or "" without a clone.
func (c *Clone) Root() string {
	if c == nil {
		return ""
	}
	return c.root
}

// Open opens the clone whose worktree contains dir. environ is the environment of its Git commands; nil means the process's own.
func Open(dir string, environ []string) (*Clone, error) {
	root, err := findRoot(dir)
	if err != nil {
		return nil, err
	}
	c, err := newClone(root, environ)
	if err != nil {
		return nil, err
	}
	if err := c.checkObjectFormat(); err != nil {
		return nil, err
	}
	return c, nil
}

// findRoot returns the top level of the worktree that contains dir.
func findRoot(dir string) (string, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", fmt.Errorf("repository %s: %w", dir, err)
	}
	if resolved, err := filepath.EvalSymlinks(abs); err == nil {
		abs = resolved
	}
	for root := abs; ; root = filepath.Dir(root) {
		if _, err := os.Lstat(filepath.Join(root, ".git")); err == nil {
			return root, nil
		}
		if root == filepath.Dir(root) {
			return "", fmt.Errorf("%s is not inside a Git worktree; run in a clone of the repository, or check it out first", dir)
		}
	}
}

// newClone locates the Git directories and object directories of the worktree at root.
func newClone(root string, environ []string) (*Clone, error) {
	c := &Clone{root: root, gitDir: filepath.Join(root, ".git"), environ: environ, symbolicRefs: map[string]string{}}
	c.refList = sync.OnceValues(c.readRefList)
	c.gitConfig = sync.OnceValue(c.readGitConfig)
	info, err := os.Stat(c.gitDir)
	if err != nil {
		return nil, fmt.Errorf("repository %s: %w", root, err)
	}
	if !info.IsDir() { // linked worktree or submodule
		line, err := os.ReadFile(c.gitDir)
		if err != nil {
			return nil, fmt.Errorf("repository %s: %w", root, err)
		}
		target, ok := strings.CutPrefix(strings.TrimSpace(string(line)), "gitdir:")
		if !ok {
			return nil, fmt.Errorf("repository %s: the file .git does not name a Git directory", root)
		}
		c.gitDir = absoluteFrom(root, strings.TrimSpace(target))
	}
	c.commonDir = c.gitDir
	switch common, err := os.ReadFile(filepath.Join(c.gitDir, "commondir")); {
	case err == nil:
		c.commonDir = absoluteFrom(c.gitDir, strings.TrimSpace(string(common)))
	case !errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("repository %s: %w", root, err)
	}
	c.untrusted = !ownedByUser(c.root, c.gitDir, c.commonDir, filepath.Join(c.commonDir, "config"))
	if err := c.addObjectDir(filepath.Join(c.commonDir, "objects"), 0); err != nil {
		return nil, fmt.Errorf("repository %s: %w", root, err)
	}
	return c, nil
}

func absoluteFrom(base, path string) string { return filepath.Clean(platform.Absolute(base, path)) }

// ownedByUser reports whether all existing paths belong to the effective user. An unknown owner counts as another user.
func ownedByUser(paths ...string) bool {
	for _, p := range paths {
		info, err := os.Stat(p)
		if os.IsNotExist(err) {
			continue
		}
		if err != nil {
			return false
		}
		if !platform.Owned(info, os.Geteuid()) {
			return false
		}
	}
	return true
}
