package promotion

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Commits searches at most searchedCommits, and names at most listedCommits.
const (
	searchedCommits = 200
	listedCommits   = 10
)

// Commits lists the first-parent commits of head that change any of the sorted files, newest first. It leaves out the histories of the
// known commits. The result is for messages, and "" if there are none.
func (r Reader) Commits(ctx context.Context, head string, files []string, known ...string) (string, error) {
	commit, err := r.Store.SourceSnapshot(ctx, head)
	if err != nil {
		return "", err
	}
	if older, err := r.inHistory(ctx, head, known); older || err != nil {
		return "", err
	}
	isListed := func(d gitstate.Difference) bool {
		_, listed := slices.BinarySearch(files, d.Path)
		return listed
	}
	var found []string
	for n := 0; !slices.Contains(known, commit.Revision()) && len(commit.Parents()) > 0; n++ {
		if n == searchedCommits {
			return wording.List(append(found[:min(len(found), listedCommits)], "commits before "+report.Abbreviate(commit.Revision()))), nil
		}
		var parent *gitstate.Snapshot
		takeFirst := func(s *gitstate.Snapshot) (bool, error) {
			parent = s
			return false, nil
		}
		if err := r.Store.History.Walk(ctx, commit.Parents()[0], takeFirst); err != nil {
			return "", err
		}
		if slices.ContainsFunc(commit.Since(parent), isListed) {
			if older, err := r.inHistory(ctx, commit.Revision(), known); older || err != nil {
				return wording.Some(found, listedCommits), err
			}
			found = append(found, fmt.Sprintf("%s %q", report.Abbreviate(commit.Revision()), commit.Subject()))
		}
		commit = parent
	}
	return wording.Some(found, listedCommits), nil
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
