package setup

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// treeAtAdoption implements adopt.Options.AtAdoption. It returns the files of the repository at the time when it adopted
// gitopsctr, or nil if no Unit is committed. To find that commit, it follows first parents from HEAD as long as they contain
// the document of one of the Units. In a shallow clone it may stop too early, and more Units are then marked as existing.
func (op *Operation) treeAtAdoption(ctx context.Context, units []*resource.AuthoredUnit) (driver.Tree, error) {
	var oldest *gitstate.Snapshot
	commit, known := op.Store.Known(ctx, "HEAD")
	for known && slices.ContainsFunc(units, func(u *resource.AuthoredUnit) bool { return commit.BlobID(u.File) != "" }) {
		oldest = commit
		if len(commit.Parents()) == 0 {
			break
		}
		commit, known = op.Store.Known(ctx, commit.Parents()[0])
	}
	if oldest == nil {
		return nil, nil
	}
	index, err := source.NewIndex(source.OfCommit(oldest))
	if err != nil {
		return nil, err
	}
	return index.FileSystem(), nil
}
