package promotion

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Content is a set of files at one source commit, such as the inputs or the documents of a Unit.
type Content struct {
	Commit string
	// Changed returns those of the files that differ between two commits, sorted.
	Changed func(ctx context.Context, from, to string) ([]string, error)
}

// Content returns the input files as a Content.
func (f Files) Content(files *inputs.Comparer) Content {
	return Content{Commit: f.Revision(), Changed: func(ctx context.Context, from, to string) ([]string, error) {
		return files.Changed(ctx, f.Inputs, from, to)
	}}
}

// Documents returns the Content of some sorted paths.
func (r Reader) Documents(commit string, paths []string) Content {
	return Content{Commit: commit, Changed: func(ctx context.Context, from, to string) ([]string, error) {
		return r.changedDocuments(ctx, paths, from, to)
	}}
}

// changedDocuments returns those of the documents that differ between two commits.
func (r Reader) changedDocuments(ctx context.Context, documents []string, from, to string) ([]string, error) {
	var commits [2]*gitstate.Snapshot
	for i, revision := range []string{from, to} {
		commit, err := r.Store.SourceSnapshot(ctx, revision)
		if err != nil {
			return nil, fmt.Errorf("read its documents: %w", err)
		}
		commits[i] = commit
	}
	return slices.DeleteFunc(slices.Clone(documents), func(file string) bool { return commits[0].BlobID(file) == commits[1].BlobID(file) }), nil
}

// Unmerged lists the commits of a Content whose changes the history of head lacks, or returns "". A squash, a rebase and a cherry-pick
// make new commits, so a change also counts as merged if that history has made the same edits.
func (r Reader) Unmerged(ctx context.Context, c Content, head string) (string, error) {
	if differing, err := c.Changed(ctx, c.Commit, head); err != nil || len(differing) == 0 {
		return "", err
	}
	base, err := r.MergeBase(ctx, head, c.Commit)
	if err != nil || base == c.Commit {
		return "", err
	}
	if base == "" {
		return report.Abbreviate(c.Commit), nil
	}
	files, err := c.Changed(ctx, base, c.Commit)
	if err != nil {
		return "", err
	}
	if files, err = r.unmergedFiles(ctx, files, base, c.Commit, head); err != nil || len(files) == 0 {
		return "", err
	}
	commits, err := r.Commits(ctx, c.Commit, files, base)
	return cmp.Or(commits, report.Abbreviate(c.Commit)), err
}

// unmergedFiles returns the files whose edits from base to branch are in none of the recent first-parent commits of head.
func (r Reader) unmergedFiles(ctx context.Context, files []string, base, branch, head string) ([]string, error) {
	var commits [3]*gitstate.Snapshot
	for i, revision := range []string{base, branch, head} {
		commit, err := r.Store.SourceSnapshot(ctx, revision)
		if err != nil {
			return nil, err
		}
		commits[i] = commit
	}
	fork, edited, at := commits[0], commits[1], commits[2]
	// repeats reports whether the step between two commits edits a file as the branch does.
	repeats := func(file string, from, to *gitstate.Snapshot) bool {
		return to.BlobID(file) == edited.BlobID(file) || editOf(file, from, to).includes(editOf(file, fork, edited))
	}
	files = slices.DeleteFunc(slices.Clone(files), func(file string) bool { return repeats(file, fork, at) })
	for range searchedCommits {
		if len(files) == 0 || len(at.Parents()) == 0 {
			break
		}
		parent, err := r.firstParent(ctx, at)
		if err != nil {
			return nil, err
		}
		touched := func(file string) bool { return at.BlobID(file) != parent.BlobID(file) }
		if at.Revision() == base || slices.ContainsFunc(files, touched) {
			if beforeFork, err := r.Store.History.IsAncestor(ctx, at.Revision(), base); beforeFork || err != nil {
				return files, err
			}
		}
		files = slices.DeleteFunc(files, func(file string) bool {
			return touched(file) && (repeats(file, parent, at) || repeats(file, fork, at))
		})
		at = parent
	}
	return files, nil
}

// An edit counts how often each line was added to a file. The count of a removed line is negative.
type edit map[string]int

func editOf(file string, from, to *gitstate.Snapshot) edit {
	e := edit{}
	count := func(at *gitstate.Snapshot, step int) {
		data, _ := at.ReadFile(file) // a missing file has no lines
		for line := range strings.Lines(string(data)) {
			e[line] += step
		}
	}
	count(from, -1)
	count(to, 1)
	maps.DeleteFunc(e, func(_ string, n int) bool { return n == 0 })
	return e
}

// includes reports whether e adds and removes at least the lines that another edit does. An edit that only reorders lines cannot be
// recognised, and is never included.
func (e edit) includes(other edit) bool {
	for line, n := range other {
		if (n > 0 && e[line] < n) || (n < 0 && e[line] > n) {
			return false
		}
	}
	return len(other) > 0
}
