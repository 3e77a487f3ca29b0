package clone

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
	"github.com/go-git/go-git/v5/plumbing/format/index"
)

// listFilesWithoutGit is listFiles for machines without Git. It does not read global ignore files.
func (c *Clone) listFilesWithoutGit(ctx context.Context) ([]string, error) {
	tracked, err := c.index()
	if err != nil {
		return nil, err
	}
	var paths []string
	submodules := map[string]bool{}
	for _, e := range tracked.Entries {
		paths = append(paths, e.Name)
		if e.Mode == filemode.Submodule {
			submodules[e.Name] = true
		}
	}
	ignore, err := c.ignoreRules()
	if err != nil {
		return nil, err
	}
	err = filepath.WalkDir(c.root, func(p string, d fs.DirEntry, err error) error {
		if err != nil || p == c.root {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		relative, err := filepath.Rel(c.root, p)
		if err != nil {
			return err
		}
		relative = filepath.ToSlash(relative)
		switch {
		case d.Name() == ".git" || ignore.Match(strings.Split(relative, "/"), d.IsDir()):
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		case d.IsDir() && submodules[relative]:
			return fs.SkipDir
		case d.IsDir():
			if _, err := os.Lstat(filepath.Join(p, ".git")); err == nil {
				return fs.SkipDir // a nested repository
			}
			return nil
		}
		paths = append(paths, relative)
		return nil
	})
	slices.Sort(paths)
	return slices.Compact(paths), err
}

// ignoreRules reads the clone's own ignore files.
func (c *Clone) ignoreRules() (gitignore.Matcher, error) {
	patterns, err := gitignore.ReadPatterns(osfs.New(c.root), nil)
	if err != nil {
		return nil, fmt.Errorf("ignore files: %w", err)
	}
	return gitignore.NewMatcher(append(c.excludes(), patterns...)), nil
}

// excludes returns the patterns of the clone's info/exclude file. A missing or unreadable file has none.
func (c *Clone) excludes() []gitignore.Pattern {
	data, err := os.ReadFile(filepath.Join(c.commonDir, "info", "exclude"))
	if err != nil {
		return nil
	}
	var out []gitignore.Pattern
	for line := range strings.Lines(string(data)) {
		if line = strings.TrimRight(line, "\r\n"); line != "" && !strings.HasPrefix(line, "#") {
			out = append(out, gitignore.ParsePattern(line, nil))
		}
	}
	return out
}

// index reads the clone's index, which lists the tracked files.
func (c *Clone) index() (*index.Index, error) {
	idx := &index.Index{}
	file, err := os.Open(filepath.Join(c.gitDir, "index"))
	if errors.Is(err, fs.ErrNotExist) {
		return idx, nil
	} else if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	if err := index.NewDecoder(file).Decode(idx); err != nil {
		return nil, fmt.Errorf("the clone's index cannot be read without Git; install it: %w", err)
	}
	return idx, nil
}
