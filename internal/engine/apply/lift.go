package apply

import (
	"context"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// This file implements --lift-hold. The holds are lifted before the publication, and reinstated if it fails. In the other order, a run
// that dies in between would leave a new release under a rollback's hold, and the next run would deploy it without review.

// reinstateTimeout limits the time that a failed or cancelled run spends on reinstating holds.
const reinstateTimeout = 30 * time.Second

// withPlannedHolds limits the lift of a request to the holds that the reviewed plans have seen, unless it names holds itself.
func (op *Operation) withPlannedHolds(r Request) Request {
	if r.LiftHold && r.LiftOnly == nil {
		r.LiftOnly = plannedHolds(op.Runner.Review.Files)
	}
	return r
}

// plannedHolds returns the IDs of the holds that reviewed plans have seen, or nil if there are no plans.
func plannedHolds(plans []*changeset.Record) []string {
	if len(plans) == 0 {
		return nil
	}
	ids := []string{}
	for _, plan := range plans {
		ids = append(ids, plan.Holds...)
	}
	return ids
}

// HoldLift returns the effect that --lift-hold has on the holds of a view.
func (a *Applier) HoldLift(view *environment.View) holds.Lift { return a.guards.Lift(view, a.built) }

// AfterLift returns a view without the holds that --lift-hold ends. It writes nothing.
func (a *Applier) AfterLift(view *environment.View) *environment.View {
	return view.WithHolds(view.Holds.After(a.HoldLift(view)))
}

// lift ends the holds that the request lifts, and keeps them for reinstateHolds. It returns the view without them.
func (p *publication) lift(ctx context.Context, view *environment.View) (*environment.View, error) {
	view, affected, err := p.op.LiftHolds(ctx, view, p.applier.HoldLift(view))
	p.lifted = slices.Concat(p.lifted, affected.After(holds.Lift{IDs: p.lifted.IDs()}))
	return view, err
}

// reinstateHolds undoes the lift of a publication that failed, and returns the view after that. base is the desired commit before the
// publication. An error is only logged, so that the run ends with the error of the publication.
func (p *publication) reinstateHolds(ctx context.Context, view *environment.View, base *gitstate.Snapshot) *environment.View {
	if len(p.lifted) == 0 {
		return view
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), reinstateTimeout)
	defer cancel()
	view, err := p.reinstate(ctx, view, base)
	if err != nil {
		p.op.Report.Problem(report.Warning, report.Notef("LIFTED", "the holds may stay lifted although the publication failed: %s; "+
			"check gitopsctr status -e %s", err, view.Environment))
	}
	return view
}

func (p *publication) reinstate(ctx context.Context, view *environment.View, base *gitstate.Snapshot) (*environment.View, error) {
	view, err := view.Refresh(ctx, nil)
	if err != nil {
		return view, err
	}
	// The push may have succeeded despite its error, or another run may have published meanwhile. Those Units stay free.
	earlier := p.lifted
	isFrozen := func(name string) bool { return view.Origins().Hold(name).Frozen() }
	changed := slices.DeleteFunc(observed.ChangedUnits(base, view.Desired), isFrozen)
	if len(changed) > 0 {
		earlier = earlier.After(holds.Lift{IDs: earlier.IDs(), Units: changed})
	}
	if err := view.HoldBranch().Reinstate(ctx, earlier); err != nil {
		return view, err
	}
	for _, h := range earlier {
		p.op.Report.Emit(report.Notef("HELD", "the hold on %s (%s) is in force again, because the change was not published",
			view.Environment, h.Reason))
	}
	return view.WithCurrentHolds(ctx)
}
