package apply

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Drafter makes the next publications of an Applier in the private store, so that a converge can push several at once. It works on a
// copy of the Applier, which therefore knows nothing of a draft that is dropped.
type Drafter struct{ applier *Applier }

// NewDrafter returns a Drafter that continues where the Applier is.
func (a *Applier) NewDrafter() Drafter {
	fork := *a
	fork.guards = new(*a.guards)
	return Drafter{&fork}
}

// Draft builds the candidate for a view, runs the guards and commits it. leases has the head of the lease branch, and allowed is the
// caller's own guard. The draft is nil if there is nothing to publish.
//
// ok is false unless the publication is plain: it passes no gate, changes no hold, and leaves out no Unit. It is also false after an
// error. Apply then deals with those cases, and reports them.
func (d Drafter) Draft(ctx context.Context, view *environment.View, leases map[string]*gitstate.Snapshot,
	allowed func(*environment.View, *desired.Candidate) bool) (_ *publish.Draft, ok bool) {
	a := d.applier
	storesHolds := len(view.Holds) > 0 && view.HoldRevision == ""
	if view.Gated() || a.chain != nil || storesHolds {
		return nil, false
	}
	candidate, err := a.Check(ctx, view, view)
	if err != nil || len(candidate.Edits()) == 0 {
		return nil, err == nil
	}
	view = view.WithExternal(candidate.External)
	if liftsHolds := len(view.Holds.ChangedBy(a.HoldLift(view))) > 0; liftsHolds || !allowed(view, candidate) {
		return nil, false
	}
	p := &publication{applier: a, op: a.op, locked: lockSet{}}
	change, err := p.change(ctx, view, candidate)
	if err != nil {
		return nil, false
	}
	if _, err := p.admittedEdits(ctx, view, leases, candidate); err != nil || len(p.locked) > 0 || len(p.prunings) > 0 {
		return nil, false
	}
	draft, err := a.op.Publisher.Draft(ctx, view, change)
	if err != nil {
		return nil, false
	}
	a.Observe(draft.View)
	return draft, true
}
