package promotion

import (
	"context"
	"fmt"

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
	var found []string
	err := r.Store.Changes(ctx, head, files, known, func(c gitstate.LogEntry) (bool, error) {
		found = append(found, fmt.Sprintf("%s %q", report.Abbreviate(c.Revision), c.Subject))
		return len(found) <= searchedCommits, nil
	})
	if len(found) > searchedCommits {
		return wording.List(append(found[:listedCommits], fmt.Sprintf("over %d more", searchedCommits-listedCommits))), err
	}
	return wording.Some(found, listedCommits), err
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
