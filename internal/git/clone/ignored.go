package clone

import (
	"context"
	"errors"
	"os/exec"
	"slices"
	"strings"
)

// An IgnoredPath is a path that git add would leave out.
type IgnoredPath struct {
	Path string
	// Rule is the pattern with its file and line, as in ".gitignore:3: env*". It is "" on a machine without Git.
	Rule string
}

// Ignored returns those of the paths that Git ignores. They are relative to the top of the working directory, and need not exist.
func (c *Clone) Ignored(ctx context.Context, paths []string) (ignored []IgnoredPath, err error) {
	if c == nil {
		return nil, errNoClone
	}
	out, err := c.git(ctx, []byte(strings.Join(paths, "\x00")), "check-ignore", "-z", "--verbose", "--stdin")
	exit, exited := errors.AsType[*exec.ExitError](err)
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return c.ignoredWithoutGit(paths)
	case exited && exit.ExitCode() == 1: // no rule matches
		return nil, nil
	case err != nil:
		return nil, err
	}
	const fields = 4 // the rule's file, line and pattern, and the path
	for match := range slices.Chunk(strings.Split(string(out), "\x00"), fields) {
		if len(match) == fields && !strings.HasPrefix(match[2], "!") {
			ignored = append(ignored, IgnoredPath{Path: match[3], Rule: match[0] + ":" + match[1] + ": " + match[2]})
		}
	}
	return ignored, nil
}

func (c *Clone) ignoredWithoutGit(paths []string) (ignored []IgnoredPath, err error) {
	tracked, err := c.index()
	if err != nil {
		return nil, err
	}
	rules, err := c.ignoreRules()
	if err != nil {
		return nil, err
	}
	for _, name := range paths {
		if _, err := tracked.Entry(name); err != nil && rules.Match(strings.Split(name, "/"), false) {
			ignored = append(ignored, IgnoredPath{Path: name})
		}
	}
	return ignored, nil
}
