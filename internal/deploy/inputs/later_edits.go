package inputs

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// EditsUpTo names the first-parent commits of head that have changed the inputs of a Unit since its source revision, newest first. It omits
// those that are out of reach. The subjects are not redacted.
func (c *Comparer) EditsUpTo(ctx context.Context, u Unit, head string) (edits []report.ReleaseName) {
	files, err := c.Changed(ctx, u, u.Source.Revision, head)
	if err != nil || len(files) == 0 {
		return nil
	}
	visited := 0
	for commit := range c.store.History.BestEffortLog(ctx, head) {
		if slices.ContainsFunc(commit.Paths, func(file string) bool { return slices.Contains(files, file) }) {
			// The log never reaches the source revision of a hotfix, but only its ancestors.
			if isOlder, err := c.store.History.IsAncestor(ctx, commit.Revision, u.Source.Revision); isOlder || err != nil {
				break
			}
			edits = append(edits, report.ReleaseName{Revision: commit.Revision, Subject: commit.Title})
		}
		if visited++; visited == commitsPerSearch || commit.Parent == u.Source.Revision {
			break
		}
	}
	return edits
}
