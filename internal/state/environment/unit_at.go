package environment

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// UnitAt returns a Unit at a commit of the desired branch, or nil if it cannot be read.
func (r *Repository) UnitAt(ctx context.Context, revision, name string) *resource.Unit {
	if revision == "" {
		return nil
	}
	snapshot, err := r.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil
	}
	return observed.UnitIn(snapshot, name)
}

// ReceiptIn returns a Unit's Receipt at an observed commit, or nil. If it exists in two formats, the first is used.
func ReceiptIn(commit *gitstate.Snapshot, name string) (*resource.Receipt, error) {
	for _, path := range resource.Representations(resource.UnitsPath + "/" + name) {
		if commit.BlobID(path) == "" {
			continue
		}
		return document.Read(commit, path, resource.DecodeReceipt)
	}
	return nil, nil
}
