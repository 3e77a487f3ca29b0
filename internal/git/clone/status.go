package clone

import (
	"bytes"
	"context"
	"slices"
	"strings"
)

// Modified returns the sorted files below dirs that differ from HEAD. known is false if Git cannot be used. It runs "git
// status" because "git diff HEAD" is quadratic with many paths.
func (c *Clone) Modified(ctx context.Context, dirs []string) (files []string, known bool) {
	if c == nil || c.untrusted { // git status runs the filters of the clone's configuration
		return nil, false
	}
	out, err := c.git(ctx, nil, withPaths(dirs, "status", "--porcelain", "-z", "--no-renames",
		"--untracked-files=no", "--ignore-submodules")...)
	if err != nil {
		return nil, false
	}
	// A file with both staged and unstaged changes may equal HEAD again. git diff decides that below.
	var both []string
	for entry := range bytes.SplitSeq(out, []byte{0}) {
		// An entry is "XY NAME". X is the status of the staged change and Y that of the unstaged one, or a space if there is none.
		if len(entry) < len("XY n") {
			continue
		}
		if name := string(entry[3:]); entry[0] != ' ' && entry[1] != ' ' {
			both = append(both, name)
		} else {
			files = append(files, name)
		}
	}
	if len(both) > 0 {
		out, err := c.git(ctx, nil,
			withPaths(both, "diff", "--name-only", "-z", "--no-renames", "--no-ext-diff", "--no-textconv", "HEAD")...)
		if err != nil {
			return nil, false
		}
		files = append(files, splitNames(out)...)
	}
	slices.Sort(files)
	return files, true
}

// Uncommitted returns the files of Modified and the untracked ones that are not ignored, sorted. It returns none if Git cannot be used.
func (c *Clone) Uncommitted(ctx context.Context, dirs []string) []string {
	files, known := c.Modified(ctx, dirs)
	if !known {
		return nil
	}
	out, err := c.git(ctx, nil, withPaths(dirs, "ls-files", "-z", "--others", "--exclude-standard")...)
	if err != nil {
		return files
	}
	files = append(files, splitNames(out)...)
	slices.Sort(files)
	return slices.Compact(files)
}

// splitNames returns the names in the output of a Git command with -z.
func splitNames(out []byte) []string {
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 })
}

// withPaths appends literal pathspecs to a Git command.
func withPaths(paths []string, args ...string) []string {
	args = append(args, "--")
	for _, p := range paths {
		args = append(args, ":(literal)"+p)
	}
	return args
}

// SubmoduleHead returns the commit that is checked out in a submodule's directory.
func (c *Clone) SubmoduleHead(ctx context.Context, dir string) (commit string, checkedOut bool) {
	out, err := c.git(ctx, nil, "--git-dir="+dir+"/.git", "rev-parse", "--verify", "HEAD")
	return strings.TrimSpace(string(out)), err == nil
}
