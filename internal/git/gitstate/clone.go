package gitstate

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/config"
	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// A Clone is the user's clone, which is only ever read. The exported methods treat a nil Clone as empty.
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

	headMu sync.Mutex
	head   plumbing.Hash // zero until HEAD is resolved
}

// lacksHistory reports whether there is a clone that is shallow or partial.
func (c *Clone) lacksHistory() bool {
	if c == nil {
		return false
	}
	_, err := os.Stat(filepath.Join(c.commonDir, "shallow"))
	return err == nil || c.partial
}

// Root returns the top level of the clone's worktree, or "" if the Store was opened without a clone.
func (c *Clone) Root() string {
	if c == nil {
		return ""
	}
	return c.root
}

// openClone opens the clone whose worktree contains dir.
func openClone(dir string) (*Clone, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("repository %s: %w", dir, err)
	}
	if resolved, err := filepath.EvalSymlinks(abs); err == nil {
		abs = resolved
	}
	for root := abs; ; root = filepath.Dir(root) {
		if _, err := os.Lstat(filepath.Join(root, ".git")); err == nil {
			return newClone(root)
		}
		if root == filepath.Dir(root) {
			return nil, fmt.Errorf("%s is not inside a Git worktree; run in a clone of the repository, or check it out first", dir)
		}
	}
}

// newClone locates the Git directories and object directories of the worktree at root.
func newClone(root string) (*Clone, error) {
	c := &Clone{root: root, gitDir: filepath.Join(root, ".git"), symbolicRefs: map[string]string{}}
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

// maxAlternateDepth is Git's own limit on alternates of alternates.
const maxAlternateDepth = 5

// addObjectDir adds an object directory and, as Git does, those that its alternates file names.
func (c *Clone) addObjectDir(dir string, depth int) error {
	info, err := os.Stat(dir)
	if err != nil && depth == 0 {
		return err
	}
	usable := err == nil && info.IsDir() && filepath.Base(dir) == "objects"
	if !usable || depth > maxAlternateDepth {
		return nil // missing objects are fetched from the remote
	}
	if slices.Contains(c.objectDirs, dir) {
		return nil
	}
	c.objectDirs = append(c.objectDirs, dir)
	if promisors, err := filepath.Glob(filepath.Join(dir, "pack", "*.promisor")); err == nil && len(promisors) > 0 {
		c.partial = true
	}
	alternates, err := os.ReadFile(filepath.Join(dir, "info", "alternates"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	for line := range strings.Lines(string(alternates)) {
		line = strings.TrimRight(line, "\r\n")
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		if err := c.addObjectDir(absoluteFrom(dir, line), depth+1); err != nil {
			return err
		}
	}
	return nil
}

func absoluteFrom(base, path string) string { return filepath.Clean(platform.Absolute(base, path)) }

// remoteURL returns a remote's URL with insteadOf rules applied. Without Git, only the clone's own configuration is read.
func (c *Clone) remoteURL(ctx context.Context, name string) (string, error) {
	if url := c.gitConfig().literalURL(name); url != "" {
		return url, nil
	}
	if out, err := c.git(ctx, nil, "remote", "get-url", "--", name); err == nil {
		if url := strings.TrimSpace(string(out)); url != "" {
			return url, nil
		}
	}
	file, err := os.Open(filepath.Join(c.commonDir, "config"))
	if err != nil {
		return "", fmt.Errorf("remote %q: %w", name, err)
	}
	defer func() { _ = file.Close() }()
	cfg, err := config.ReadConfig(file)
	if err != nil {
		return "", fmt.Errorf("remote %q: the clone's configuration cannot be read: %w", name, err)
	}
	r, ok := cfg.Remotes[name]
	if !ok || len(r.URLs) == 0 {
		return "", fmt.Errorf("the clone has no remote %q; add it with: git remote add %s URL", name, name)
	}
	return r.URLs[0], nil
}
