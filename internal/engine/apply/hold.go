package apply

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// LiftHolds lifts holds on the hold branch and in the view, and reports whether any Unit was unfrozen.
func (svc *Service) LiftHolds(ctx context.Context, view *environment.View, lift holds.Lift) (bool, error) {
	lifted := view.Holds.ChangedBy(lift)
	if len(lifted) == 0 {
		return false, nil
	}
	if err := view.HoldBranch().Lift(ctx, lift); err != nil {
		return false, err
	}
	view.Holds = view.Holds.After(lift)
	for _, h := range lifted {
		scope := view.Environment
		if slices.Contains(view.Holds.IDs(), h.ID()) {
			freed := slices.DeleteFunc(slices.Clone(lift.Units), func(unit string) bool { return !h.Freezes(unit) })
			scope = wording.Some(freed, 5) + " in " + view.Environment
		}
		svc.Report.Emit(report.Notef("LIFTED", "the hold on %s (%s)", scope, h.Reason))
	}
	return true, nil
}

// liftDeleted removes deleted Units from their holds, so that a preview environment that is created again is not
// frozen. A hold on the whole environment stays, and still prevents their creation.
func (svc *Service) liftDeleted(ctx context.Context, view *environment.View) error {
	for _, h := range view.Holds {
		deleted := slices.DeleteFunc(slices.Clone(h.Units), func(name string) bool {
			// A Unit that did not exist before the hold either is not deleted: it is about to be restored or created.
			return view.State.Unit(name) != nil || svc.Environments.UnitAt(ctx, h.From, name) == nil
		})
		if h.All || len(deleted) == 0 {
			continue
		}
		if err := view.HoldBranch().Lift(ctx, holds.Lift{IDs: []string{h.ID()}, Units: deleted}); err != nil {
			return err
		}
	}
	return nil
}

// ReportReverted logs and returns a notice if the applied documents agree with rollbacks whose holds are still in force.
func (a *Applier) ReportReverted(view *environment.View) []report.Problem {
	if a.Documents.FromDesiredState || a.Builder.Request.LiftHold {
		return nil
	}
	reverted := view.Holds.Where(func(h holds.Hold) bool {
		return h.IsRollback() && !slices.ContainsFunc(h.Units, func(name string) bool { return !a.Documents.Given[name] })
	})
	if len(reverted) == 0 {
		return nil
	}
	note := report.Notef("NOTE", "the documents match the rollback, but its hold remains and will stop the next change to %s; "+
		"to lift it: %s (the operation lift-hold)", wording.Some(reverted.Units(), 5), view.Holds.LiftCommand(reverted))
	return []report.Problem{a.svc.Report.Problem(report.Notice, note)}
}
