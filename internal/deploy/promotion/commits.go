package promotion

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Commits finds at most searchedCommits, and names at most listedCommits.
const (
	searchedCommits = 200
	listedCommits   = 10
)

// Commits lists the first-parent commits of head that change any of the sorted files, newest first. It leaves out the histories of the
// known commits. The result is for messages, and "" if there are none.
func (r Reader) Commits(ctx context.Context, head string, files []string, known ...string) (string, error) {
	if _, err := r.Store.SourceSnapshot(ctx, head); err != nil { // it may be in an external repository
		return "", err
	}
	if older, err := r.inHistory(ctx, head, known); older || err != nil {
		return "", err
	}
	isListed := func(path string) bool {
		_, listed := slices.BinarySearch(files, path)
		return listed
	}
	var found []string
	visited := 0
	err := r.Store.History.Log(ctx, head, func(c gitstate.LogEntry) (bool, error) {
		visited++
		relevant := slices.ContainsFunc(c.Paths, isListed)
		// The walk never meets a known commit on another branch, so it also checks from time to time whether it has passed the fork.
		if relevant || visited%searchedCommits == 0 {
			if older, err := r.inHistory(ctx, c.Revision, known); older || err != nil {
				return false, err
			}
		}
		if relevant {
			found = append(found, fmt.Sprintf("%s %q", report.Abbreviate(c.Revision), c.Subject))
		}
		return len(found) <= searchedCommits && !slices.Contains(known, c.Parent), nil
	})
	if len(found) > searchedCommits {
		return wording.List(append(found[:listedCommits], fmt.Sprintf("over %d more", searchedCommits-listedCommits))), err
	}
	return wording.Some(found, listedCommits), err
}

// firstParent returns the first parent of a commit that has one. It reads it through History, which fetches its ancestors in the same
// round trip.
func (r Reader) firstParent(ctx context.Context, commit *gitstate.Snapshot) (parent *gitstate.Snapshot, err error) {
	err = r.Store.History.Walk(ctx, commit.Parents()[0], func(s *gitstate.Snapshot) (bool, error) {
		parent = s
		return false, nil
	})
	return parent, err
}

// inHistory reports whether a commit is one of the heads, or an ancestor of one.
func (r Reader) inHistory(ctx context.Context, commit string, heads []string) (bool, error) {
	for _, head := range heads {
		if found, err := r.Store.History.IsAncestor(ctx, commit, head); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// MergeBase returns the newest commit in the histories of two commits, or "".
func (r Reader) MergeBase(ctx context.Context, a, b string) (string, error) {
	history := r.Store.History
	contained, err := history.IsAncestor(ctx, b, a)
	if err != nil {
		return "", err
	}
	if contained {
		return b, nil
	}
	ofB := map[string]bool{}
	collect := func(commit string) bool {
		ofB[commit] = true
		return true
	}
	if err := history.Ancestors(ctx, b, collect); err != nil {
		return "", err
	}
	base := ""
	err = history.Ancestors(ctx, a, func(commit string) bool {
		if ofB[commit] {
			base = commit
		}
		return base == ""
	})
	return base, err
}
