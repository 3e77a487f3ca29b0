package builder

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// maxTrailerSearch limits the search for Source-Revision trailers. Only deletions and rollbacks lie between two applies.
const maxTrailerSearch = 200

// newestApplied returns the newest applied commit according to the trailers, or "".
func (r *Reader) newestApplied(ctx context.Context, view *environment.View) (string, error) {
	newest := ""
	err := r.Store.History.Messages(ctx, view.Desired.Revision(), maxTrailerSearch, func(message string) bool {
		m := publish.Parse(message)
		newest = cmp.Or(m.Newest, m.Source)
		return newest == ""
	})
	return newest, err
}

// lastAppliedTo returns the source commit that last changed each Unit: the Source-Revision trailer of the newest desired commit that
// changed its document and has that trailer. units has the paths of the documents, by Unit.
func (r *Reader) lastAppliedTo(ctx context.Context, view *environment.View, units map[string][]string) (map[string]string, error) {
	out := map[string]string{}
	recordChanges := func(commit, parent *gitstate.Snapshot) {
		source := publish.Parse(commit.Message()).Source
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
	err := r.Store.History.Walk(ctx, view.Desired.Revision(), func(s *gitstate.Snapshot) (bool, error) {
		if child != nil {
			recordChanges(child, s)
		}
		child = s
		visited++
		return len(out) < len(units) && visited < maxTrailerSearch, nil
	})
	if err != nil {
		return out, err
	}
	if child != nil && len(child.Parents()) == 0 {
		recordChanges(child, gitstate.EmptySnapshot())
	}
	return out, nil
}
