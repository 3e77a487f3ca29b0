package sourceenv

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A promotion may wait for its approval while the source environment withdraws the same release. It must not be published then. The
// "pinned" state is the source's desired commit that the promotion was planned with.

// Withdrawn describes a rollback or revert in the source environment that undid a release which this promotion would deploy. It returns "" if
// there is none. since is the head of the source's desired branch when the plan was made.
func (w PlannedPromotion) Withdrawn(ctx context.Context, source *Source, since string) (string, error) {
	store := w.Tracer.reader.Store
	heads, err := store.Remote.Fetch(ctx, source.Refs.Desired)
	if err != nil || heads[source.Refs.Desired] == nil {
		return "", err
	}
	head := heads[source.Refs.Desired]
	if head.Revision() == since {
		return "", nil
	}
	pinned, err := w.Tracer.At(source.Environment.Name, source.Desired)
	if err != nil {
		return "", err
	}
	past := history.New(store, pinned.State, observed.NewCache())
	withdrawals, err := past.WithdrawnSince(ctx, w.Files, since, head, source.needed(pinned.State))
	if err != nil {
		return "", err
	}
	var unreleased []history.Withdrawal
	for _, withdrawal := range withdrawals {
		if w.AcceptsReverts && withdrawal.Rollback == nil {
			continue
		}
		released, err := w.released(ctx, withdrawal)
		if err != nil {
			return "", err
		}
		if !released {
			unreleased = append(unreleased, withdrawal)
		}
	}
	return describeWithdrawals(pinned.Environment, unreleased), nil
}

// describeWithdrawals describes the first withdrawal together with those of the same cause, or returns "" if there is none.
func describeWithdrawals(environment string, withdrawals []history.Withdrawal) string {
	if len(withdrawals) == 0 {
		return ""
	}
	rollback := withdrawals[0].Rollback
	var units []string
	for _, w := range withdrawals {
		if w.Rollback == rollback && !slices.Contains(units, w.Unit) {
			units = append(units, w.Unit)
		}
	}
	if rollback == nil {
		return fmt.Sprintf("%s has reverted %s", environment, wording.Some(units, 5))
	}
	return fmt.Sprintf("%s has rolled back %s (%s)", environment, wording.Some(units, 5), rollback.Reason)
}

// released reports whether an earlier promotion already brought the pinned version of a source Unit to the target. It checks the
// promotion of the target's Unit with the same name, or those of all Units if the target has no such Unit.
func (w PlannedPromotion) released(ctx context.Context, withdrawal history.Withdrawal) (bool, error) {
	unit := withdrawal.Unit
	names := []string{unit}
	if w.After.State.Unit(unit) == nil && w.After.State.Blocks[unit] == "" {
		names = slices.Sorted(maps.Keys(w.Now.promotions.Units))
	}
	for _, name := range names {
		earlier, err := w.Tracer.SourceOf(ctx, w.Now.promotions.Unit(name).Promotion)
		if err != nil {
			return false, err
		}
		if earlier != nil && withdrawal.In(earlier.Desired) {
			return true, nil
		}
	}
	return false, nil
}
