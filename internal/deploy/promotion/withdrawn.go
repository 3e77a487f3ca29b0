package promotion

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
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
	rollbacks, err := holds.RollbacksSince(ctx, store, heads[source.Refs.Desired], since)
	if err != nil || len(rollbacks) == 0 {
		return "", err
	}
	pinned, err := w.Tracer.Stage(source.Environment.Name, source.Desired)
	if err != nil {
		return "", err
	}
	head, err := w.Tracer.Stage(source.Environment.Name, heads[source.Refs.Desired])
	if err != nil {
		return "", err
	}
	for _, rollback := range rollbacks {
		units, err := w.withdrawnBy(ctx, rollback, source.needed(pinned.State), pinned, head)
		if err != nil {
			return "", err
		}
		if len(units) > 0 {
			return fmt.Sprintf("%s has rolled back %s (%s)", pinned.Environment, wording.Some(units, 5), rollback.Reason), nil
		}
	}
	return "", nil
}

// withdrawnBy returns the needed Units that a rollback returned to a version older than the pinned one. It leaves out Units that have
// the pinned version again at the source's head, and those whose pinned version the target already has.
func (w PlannedPromotion) withdrawnBy(ctx context.Context, rollback holds.Rollback, needed []string, pinned, head *Stage) ([]string, error) {
	store := w.Tracer.reader.Store
	target, err := store.ResolveIn(ctx, rollback.Commit.Revision(), rollback.Target)
	if err != nil {
		return nil, err
	}
	// A rollback to the pinned state, or to a later one, does not withdraw it.
	if later, err := store.History.IsAncestor(ctx, pinned.Desired.Revision(), target); later || err != nil {
		return nil, err
	}
	restored, err := w.Tracer.Stage(pinned.Environment, rollback.Commit)
	if err != nil {
		return nil, err
	}
	var units []string
	for _, name := range rollback.Units {
		if !slices.Contains(needed, name) || w.sameVersion(ctx, name, pinned, restored) || w.sameVersion(ctx, name, pinned, head) {
			continue
		}
		released, err := w.released(ctx, name, pinned)
		if err != nil {
			return nil, err
		}
		if !released {
			units = append(units, name)
		}
	}
	return units, nil
}

// released reports whether an earlier promotion already brought the pinned version of a source Unit to the target. It checks the
// promotion of the target's Unit with the same name, or those of all Units if the target has no such Unit.
func (w PlannedPromotion) released(ctx context.Context, unit string, pinned *Stage) (bool, error) {
	names := []string{unit}
	if w.After.State.Unit(unit) == nil && w.After.State.Blocks[unit] == "" {
		names = slices.Sorted(maps.Keys(w.Now.promotions.Units))
	}
	for _, name := range names {
		earlier, err := w.Tracer.SourceOf(ctx, w.Now.promotions.Unit(name).Promotion)
		if err != nil {
			return false, err
		}
		if earlier != nil && w.sameVersion(ctx, unit, pinned, earlier) {
			return true, nil
		}
	}
	return false, nil
}

// sameVersion reports whether a Unit has the same settings, values and files in two Stages.
func (w PlannedPromotion) sameVersion(ctx context.Context, unit string, a, b *Stage) bool {
	ours, theirs := a.State.Unit(unit), b.State.Unit(unit)
	if ours == nil || theirs == nil {
		return ours == theirs
	}
	settings := func(spec *document.Node) *document.Node { return resource.SpecValues(spec) }
	if !document.Equal(settings(ours.Spec), settings(theirs.Spec)) {
		return false
	}
	return sameFiles(ctx, w.Files, a.Environment, ours.Unit, theirs.Unit)
}
