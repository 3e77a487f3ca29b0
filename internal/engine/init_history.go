package engine

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/adopt"
)

// treeAtAdoption implements adopt.Options.AtAdoption: it returns the files of the commit that first added one of the
// Units' documents, or nil. It follows first parents while they contain such a document. In a shallow clone it may
// stop at a later commit, and more Units are then marked as existing.
func (co *Checkout) treeAtAdoption(ctx context.Context, units []adopt.ExistingUnit) (driver.Tree, error) {
	var oldest *gitstate.Snapshot
	commit, known := co.store.Known(ctx, "HEAD")
	for known && slices.ContainsFunc(units, func(u adopt.ExistingUnit) bool { return commit.BlobID(u.File) != "" }) {
		oldest = commit
		if len(commit.Parents()) == 0 {
			break
		}
		commit, known = co.store.Known(ctx, commit.Parents()[0])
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
