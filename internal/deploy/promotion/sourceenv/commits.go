package sourceenv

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
// known commits, and the edits that those have picked. A pick is listed as the commit that it was made from. The result is for messages, and
// "" if there are none.
func (r Reader) Commits(ctx context.Context, head string, files []string, known ...string) (string, error) {
	has, err := r.readKnown(ctx, known)
	if err != nil {
		return "", err
	}
	var found commitList
	err = r.Store.Changes(ctx, head, files, has.code, func(c gitstate.LogEntry) (bool, error) {
		isKnown, err := r.hasEdit(ctx, has, c, files)
		if !isKnown {
			found.add(c)
		}
		return !found.full(), err
	})
	return found.text(), err
}

// CommitsWithMerged is like Commits, but follows each merge commit with the commits that it has merged.
func (r Reader) CommitsWithMerged(ctx context.Context, head string, files []string, known ...string) (string, error) {
	var found commitList
	err := r.addWithMerged(ctx, &found, head, files, known)
	return found.text(), err
}

func (r Reader) addWithMerged(ctx context.Context, found *commitList, head string, files, known []string) error {
	return r.Store.Changes(ctx, head, files, known, func(c gitstate.LogEntry) (bool, error) {
		found.add(c)
		commit, err := r.Store.SourceSnapshot(ctx, c.Revision)
		if err != nil || found.full() {
			return false, err
		}
		parents := commit.Parents()
		for i := 1; i < len(parents); i++ {
			if err := r.addWithMerged(ctx, found, parents[i], files, slices.Concat(known, parents[:i])); err != nil {
				return false, err
			}
		}
		return !found.full(), nil
	})
}

// A commitList collects commits for a message.
type commitList struct{ names []string }

func (l *commitList) add(c gitstate.LogEntry) {
	l.names = append(l.names, report.ReleaseName{Revision: c.Original(), Subject: c.Title}.String())
}

func (l *commitList) full() bool { return len(l.names) > searchedCommits }

func (l *commitList) text() string {
	if l.full() {
		return wording.List(append(slices.Clone(l.names[:listedCommits]), fmt.Sprintf("over %d more", searchedCommits-listedCommits)))
	}
	return wording.Some(l.names, listedCommits)
}
