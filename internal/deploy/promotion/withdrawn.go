package promotion

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
)

// A promotion may wait for its approval while the source environment rolls the same release back. It must not be published then. The
// "pinned" state is the source's desired commit that the promotion was planned with.

// Withdrawn describes a rollback in the source environment that undid a release which this promotion would deploy. It returns "" if
// there is none. since is the head of the source's desired branch when the plan was made.
func (w PlannedPromotion) Withdrawn(ctx context.Context, source *Source, since string) (string, error) {
	store := w.Tracer.reader.Store
	heads, err := store.Remote.Fetch(ctx, source.Refs.Desired)
	if err != nil || heads[source.Refs.Desired] == nil {
		return "", err
	}
	pinned := history.Pinned{Store: store, Files: w.Files, Environment: source.Environment.Name, Commit: source.Desired}
	withdrawals, err := pinned.WithdrawnSince(ctx, since, heads[source.Refs.Desired], source.needs)
	if err != nil {
		return "", err
	}
	for _, withdrawal := range withdrawals {
		units, err := w.unreleased(ctx, withdrawal.Units, pinned)
		if err != nil {
			return "", err
		}
		if len(units) > 0 {
			return fmt.Sprintf("%s has rolled back %s (%s)", pinned.Environment, wording.Some(units, 5), withdrawal.Rollback.Reason), nil
		}
	}
	return "", nil
}

// unreleased returns those of some source Units whose pinned version the target does not have yet.
func (w PlannedPromotion) unreleased(ctx context.Context, units []string, pinned history.Pinned) (names []string, err error) {
	for _, name := range units {
		released, err := w.released(ctx, name, pinned)
		if err != nil {
			return nil, err
		}
		if !released {
			names = append(names, name)
		}
	}
	return names, nil
}

// released reports whether an earlier promotion already brought the pinned version of a source Unit to the target. It checks the
// promotion of the target's Unit with the same name, or those of all Units if the target has no such Unit.
func (w PlannedPromotion) released(ctx context.Context, unit string, pinned history.Pinned) (bool, error) {
	names := []string{unit}
	if w.After.State.Unit(unit) == nil && w.After.State.Blocks[unit] == "" {
		names = slices.Sorted(maps.Keys(w.Now.promotions.Units))
	}
	for _, name := range names {
		earlier, err := w.Tracer.SourceOf(ctx, w.Now.promotions.Unit(name).Promotion)
		if err != nil {
			return false, err
		}
		if earlier != nil && pinned.SameAt(ctx, unit, earlier.Desired) {
			return true, nil
		}
	}
	return false, nil
}
