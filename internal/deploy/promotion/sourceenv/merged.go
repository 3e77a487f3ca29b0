package sourceenv

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Content is a set of files at one source commit, such as the inputs or the documents of a Unit.
type Content struct {
	Commit string
	// Changed returns those of the files that differ between two commits, sorted.
	Changed func(ctx context.Context, from, to string) ([]string, error)
	// mainline is set by PickedFrom.
	mainline string
}

// PickedFrom returns a Content whose picks also count as merged if the history of mainline has their edits.
func (c Content) PickedFrom(mainline string) Content {
	c.mainline = mainline
	return c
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
		s, err := r.step(ctx, from, to)
		if err != nil {
			return nil, fmt.Errorf("read its documents: %w", err)
		}
		return slices.DeleteFunc(slices.Clone(paths), func(file string) bool { return s.from.BlobID(file) == s.to.BlobID(file) }), nil
	}}
}

// Unmerged lists the commits of a Content whose changes the history of head lacks, or returns "". A squash, a rebase and a cherry-pick
// make new commits, so a change also counts as merged if that history has made the same edits.
func (r Reader) Unmerged(ctx context.Context, c Content, head string) (string, error) {
	if differing, err := c.Changed(ctx, c.Commit, head); err != nil || len(differing) == 0 {
		return "", err
	}
	code, err := r.Store.History.BeforePicks(ctx, c.Commit) // the search would otherwise read the whole history
	if err != nil {
		return "", err
	}
	base, err := r.Store.History.MergeBase(ctx, head, code)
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
	mainline := cmp.Or(c.mainline, head)
	if files, err = r.withoutPicked(ctx, files, base, c.Commit, head, mainline); err != nil || len(files) == 0 {
		return "", err
	}
	if files, err = r.unmergedFiles(ctx, files, base, c.Commit, head); err != nil || len(files) == 0 {
		return "", err
	}
	commits, err := r.commitsWithoutPicked(ctx, files, base, c.Commit, head, mainline)
	return cmp.Or(commits, report.Abbreviate(c.Commit)), err
}

// unmergedFiles returns the files whose edits from base to branch are in none of the first-parent commits of head since their fork.
func (r Reader) unmergedFiles(ctx context.Context, files []string, base, branch, head string) ([]string, error) {
	original, err := r.step(ctx, base, branch)
	if err != nil {
		return nil, err
	}
	fork, err := r.forkOfEdits(ctx, files, base, branch, head)
	if err != nil {
		return nil, err
	}
	forked, err := r.Store.SourceSnapshot(ctx, fork)
	if err != nil {
		return nil, err
	}
	files = slices.Clone(files)
	visited := 0
	err = r.Store.History.Log(ctx, head, func(c gitstate.LogEntry) (bool, error) {
		visited++
		touched := func(file string) bool { return slices.Contains(c.Paths, file) }
		// fork may be off the first-parent line, so the walk also checks from time to time whether it has passed it.
		if !slices.ContainsFunc(files, touched) && visited%searchedCommits != 0 {
			return len(files) > 0 && c.Revision != fork, nil
		}
		if beforeFork, err := r.Store.History.IsAncestor(ctx, c.Revision, fork); beforeFork || err != nil {
			return false, err
		}
		own, err := r.step(ctx, c.Parent, c.Revision)
		if err != nil {
			return false, err
		}
		sinceFork := step{from: forked, to: own.to}
		files = slices.DeleteFunc(files, func(file string) bool {
			return touched(file) && (own.repeats(original, file) || sinceFork.repeats(original, file))
		})
		return len(files) > 0, nil
	})
	return files, err
}

// Repeats implements history.PatchComparer.
func (r Reader) Repeats(ctx context.Context, file string, change, original history.CommitRange) (bool, error) {
	ours, err := r.step(ctx, change.From, change.To)
	if err != nil {
		return false, err
	}
	theirs, err := r.step(ctx, original.From, original.To)
	if err != nil {
		return false, err
	}
	return ours.repeats(theirs, file), nil
}

// A step is the change between two commits.
type step struct{ from, to *gitstate.Snapshot }

func (r Reader) step(ctx context.Context, from, to string) (s step, err error) {
	if s.from, err = r.Store.SourceSnapshot(ctx, from); err != nil {
		return s, err
	}
	s.to, err = r.Store.SourceSnapshot(ctx, to)
	return s, err
}

// repeats reports whether a step gives a file the content that another one does, or includes its edit.
func (s step) repeats(other step, file string) bool {
	return s.to.BlobID(file) == other.to.BlobID(file) || s.editOf(file).includes(other.editOf(file))
}

// An edit counts how often each line was added to a file. The count of a removed line is negative.
type edit map[string]int

func (s step) editOf(file string) edit {
	e := edit{}
	count := func(at *gitstate.Snapshot, step int) {
		data, _ := at.ReadFile(file) // a missing file has no lines
		for line := range strings.Lines(string(data)) {
			e[line] += step
		}
	}
	count(s.from, -1)
	count(s.to, 1)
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
