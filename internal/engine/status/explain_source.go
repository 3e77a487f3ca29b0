package status

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// maxCommits bounds the number of commits in an explanation.
const maxCommits = 200

// nameStatus returns a line for each changed file: "M", "A" or "D", a tab, and the path.
func (x *explainer) nameStatus(ctx context.Context, before, now string, files []string) (lines []string) {
	lacks := func(revision, file string) bool {
		commit, err := x.reader.Environments.Store.SourceSnapshot(ctx, revision)
		if err != nil {
			return false
		}
		_, exists := commit.Blob(file)
		return !exists
	}
	for _, file := range files {
		switch {
		case lacks(before, file):
			lines = append(lines, "A\t"+file)
		case lacks(now, file):
			lines = append(lines, "D\t"+file)
		default:
			lines = append(lines, "M\t"+file)
		}
	}
	return lines
}

// appendCommits appends the commits of head that change the sorted files and that the known commits lack. It replaces a merge with the
// commits of its branches, and omits unreadable commits.
func (x *explainer) appendCommits(ctx context.Context, out []string, head string, files, known []string) []string {
	store := x.reader.Environments.Store
	_ = store.Changes(ctx, head, files, known, func(c gitstate.LogEntry) (bool, error) {
		header, err := store.History.Header(ctx, c.Revision)
		if err != nil {
			return false, err
		}
		if len(header.Parents) == 1 {
			out = append(out, report.Abbreviate(c.Revision)+" "+c.Subject)
		}
		for _, branch := range header.Parents[1:] {
			out = x.appendCommits(ctx, out, branch, files, append([]string{c.Parent}, known...))
		}
		return len(out) < maxCommits, nil
	})
	return out
}
