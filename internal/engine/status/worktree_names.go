package status

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// WorktreeNames returns the names that the worktree's documents give to the Units or the Stacks of an environment, sorted. It returns
// none for another family, and reads no branch.
func (r *Reader) WorktreeNames(ctx context.Context, name string, family inspect.Family) ([]string, error) {
	if family != observed.UnitFamily && family != observed.StackFamily {
		return nil, nil
	}
	scope, err := r.Environments.Open(ctx, environment.Target{Environment: name})
	if err != nil {
		return nil, err
	}
	empty, err := r.Environments.ReadAt(scope, nil, nil)
	if err != nil {
		return nil, err
	}
	if family == observed.StackFamily {
		return slices.Sorted(maps.Keys(r.stackFiles(empty))), nil
	}
	files, err := undeclared.UnitFiles(r.Environments, scope)
	return r.unitNames(empty, files), err
}
