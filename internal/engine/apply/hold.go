package apply

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A hold freezes Units: documents may not change them until an operator lifts it. A rollback places a hold, so that the next push does not
// undo it, and so does the hold command. Holds are stored on a branch of their own.

// LiftHolds ends holds, entirely or for some of their Units. It updates the hold branch and logs each affected hold. It returns the view
// with the holds that remain, and the affected ones as they were.
func (op *Operation) LiftHolds(ctx context.Context, view *environment.View, lift holds.Lift) (*environment.View, holds.List, error) {
	lifted := view.Holds.ChangedBy(lift)
	if len(lifted) == 0 {
		return view, nil, nil
	}
	if err := view.HoldBranch().Lift(ctx, lift); err != nil {
		return view, nil, err
	}
	view = view.WithHolds(view.Holds.After(lift))
	for _, h := range lifted {
		op.Report.Emit(liftedNote(h, lift, view))
	}
	return view, lifted, nil
}

// liftedNote describes the effect of a lift on one hold. The view has the holds that remain.
func liftedNote(h holds.Hold, lift holds.Lift, view *environment.View) report.Note {
	if remainsForOtherUnits := slices.Contains(view.Holds.IDs(), h.ID()); remainsForOtherUnits {
		return report.Notef("LIFTED", "the hold on %s in %s (%s)", wording.Some(h.FreedBy(lift.Units), 5), view.Environment, h.Reason)
	}
	effect := "stopped changes to"
	if h.IsRollback() {
		effect = "kept the rollback of"
	}
	return report.Notef("LIFTED", "the hold on %s (%s), which %s %s", view.Environment, h.Reason, effect, h.Scope())
}

// liftDeleted removes deleted Units from their holds. A hold lists Units by name, so it would otherwise also freeze a
// later Unit of that name, such as a preview environment that is created again. A hold on the whole environment is
// left alone, because it is meant to keep new Units out too.
func (op *Operation) liftDeleted(ctx context.Context, view *environment.View) error {
	for _, h := range view.Holds {
		deleted := op.deletedSince(ctx, view, h)
		if h.All || len(deleted) == 0 {
			continue
		}
		if err := view.HoldBranch().Lift(ctx, holds.Lift{IDs: []string{h.ID()}, Units: deleted}); err != nil {
			return err
		}
	}
	return nil
}

// deletedSince returns the Units of a hold that existed when it was placed and are gone now. A hold can also list a Unit
// that did not exist then, such as one that its rollback is about to restore. That Unit must stay frozen.
func (op *Operation) deletedSince(ctx context.Context, view *environment.View, h holds.Hold) (deleted []string) {
	for _, name := range h.Units {
		gone := view.State.Unit(name) == nil
		if gone && op.Environments.UnitAt(ctx, h.From, name) != nil {
			deleted = append(deleted, name)
		}
	}
	return deleted
}

// RevertedNotice returns a notice if the user has reverted the documents to match a rollback, but has not lifted
// its hold. That hold would stop the user's next change. It returns nil otherwise.
//
// Call it only after the guards have accepted the documents. They refuse every change to a frozen Unit, so an accepted
// document of such a Unit must match the rollback.
func (a *Applier) RevertedNotice(view *environment.View) *report.Explanation {
	if a.Documents().FromDesiredState || a.Builder.Request.LiftHold {
		return nil
	}
	reverted := view.Holds.Where(func(h holds.Hold) bool { return h.IsRollback() && a.declaresAll(h.Units) })
	if len(reverted) == 0 {
		return nil
	}
	units := reverted.Units()
	return report.Explain("Git now matches the rollback, but its hold remains and will stop the next change to %s", report.Names(units)).
		Concerning(units...).Offering(reverted.Remedy())
}

// declaresAll reports whether the documents of the run declare each of the Units.
func (a *Applier) declaresAll(units []string) bool {
	isUndeclared := func(name string) bool { return !a.Documents().Given[name] || a.LeavesOut(name) }
	return !slices.ContainsFunc(units, isUndeclared)
}

// HoldEffect predicts what the holds of a view do to the Applier's request. It asks the guard of the real run about its first candidate,
// and about the later dependency levels. It does not change the Applier.
func (a *Applier) HoldEffect(ctx context.Context, view *environment.View) (guard.HoldEffect, error) {
	if len(view.Holds) == 0 {
		return guard.HoldEffect{}, nil
	}
	trial := a.Again()
	err := trial.CheckHold(ctx, view)
	holdEffect := guard.HoldEffect{LeftOut: trial.LeftOut()}
	if held, ok := errors.AsType[*guard.HeldError](err); ok {
		holdEffect.Refusal = held
		return holdEffect, nil
	}
	if err != nil {
		return holdEffect, err
	}
	allLevels, err := trial.WithLastValues(ctx, view)
	if held, ok := errors.AsType[*guard.HeldError](trial.NotHeld(ctx, view, allLevels)); ok {
		holdEffect.Later = held.Units
	}
	return holdEffect, err
}
