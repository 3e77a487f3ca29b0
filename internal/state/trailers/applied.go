package trailers

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// maxSearch limits the search for Source-Revision trailers. Only deletions and rollbacks lie between two applies.
const maxSearch = 200

// NewestApplied returns the newest applied source commit according to the trailers of the desired commit head and its ancestors, or "".
func NewestApplied(ctx context.Context, history *gitstate.History, head string) (string, error) {
	newest := ""
	err := history.Messages(ctx, head, maxSearch, func(message string) bool {
		newest = cmp.Or(Newest(message), Source(message))
		return newest == ""
	})
	return newest, err
}

// LastAppliedTo returns the source commit that last changed each Unit: the Source-Revision trailer of the newest desired commit that
// changed its document and has that trailer. The search starts at head. units has the paths of the documents, by Unit.
func LastAppliedTo(ctx context.Context, history *gitstate.History, head string, units map[string][]string) (map[string]string, error) {
	out := map[string]string{}
	recordChanges := func(commit, parent *gitstate.Snapshot) {
		source := Source(commit.Message())
		if source == "" {
			return
		}
		for name, paths := range units {
			if out[name] == "" && slices.ContainsFunc(paths, func(path string) bool { return commit.BlobID(path) != parent.BlobID(path) }) {
				out[name] = source
			}
		}
	}
	// The walk goes from new to old, so the changes of a commit are known one step later, at its parent.
	var child *gitstate.Snapshot
	visited := 0
	err := history.Walk(ctx, head, func(s *gitstate.Snapshot) (bool, error) {
		if child != nil {
			recordChanges(child, s)
		}
		child = s
		visited++
		return len(out) < len(units) && visited < maxSearch, nil
	})
	if err != nil {
		return out, err
	}
	if child != nil && len(child.Parents()) == 0 {
		recordChanges(child, gitstate.EmptySnapshot())
	}
	return out, nil
}
