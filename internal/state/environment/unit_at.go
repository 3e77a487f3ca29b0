package environment

import (
	"context"
	"errors"
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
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
	for _, path := range resource.Representations(resource.UnitsPath + "/" + name) {
		data, err := snapshot.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil
		}
		if u, err := resource.DecodeUnit(path, data); err == nil {
			return u
		}
	}
	return nil
}
