package rollback

import (
	"context"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A holdPlacer places the hold of one rollback. The hold is pushed before the rollback. A run that dies in between then
// leaves only a needless hold, which is easy to lift. The other order would leave a rollback that the next push
// undoes.
type holdPlacer struct {
	store  *gitstate.Store
	report operation.Reporter
	// at, by and nonce identify the rollback in all its attempts.
	at        time.Time
	by, nonce string
	// placed is the ID of the hold, "" until it is pushed.
	placed string
}

// place pushes the hold, unless an earlier attempt did and nothing has changed since.
func (h *holdPlacer) place(ctx context.Context, view *environment.View, r *Restoration, c *publish.Change) error {
	hold := h.signed(r.hold(c))
	when := ""
	if view.Gated() {
		tree, err := h.store.Committer.BuildTree(view.Desired, c.Edits)
		if err != nil {
			return err
		}
		hold.Tree = tree.ID()
		when = "when the rollback is merged, "
	}
	isSame := func(own holds.Hold) bool { return own.ID() == hold.ID() && slices.Equal(own.Units, hold.Units) }
	intact := slices.ContainsFunc(view.Holds, isSame)
	if h.placed == hold.ID() && (view.Gated() || intact) {
		return nil
	}
	if err := view.HoldBranch().Place(ctx, hold, h.placed); err != nil {
		return err
	}
	h.placed = hold.ID()
	// Lifting only the new hold would not release a service that has been rolled back before.
	h.report.HoldPlaced(hold, when, view.Holds.LiftCommandWith(hold, selection.OfState(view.State).WholeServices(hold.Units)))
	return nil
}

// signed returns a hold with the time, the user and the nonce of the rollback, which its ID covers.
func (h *holdPlacer) signed(hold holds.Hold) holds.Hold {
	hold.At = h.at
	hold.By = h.by
	hold.Nonce = h.nonce
	return hold
}

// withdraw removes the hold of a failed rollback. It keeps the hold if the desired branch has moved, because the push
// may have succeeded despite the error. It also keeps the hold of a proposed rollback, which has no effect until the
// merge.
func (h *holdPlacer) withdraw(ctx context.Context, view *environment.View) error {
	if h.placed == "" || view.Gated() {
		return nil
	}
	head, _, err := h.store.Remote.Head(ctx, view.Refs.Desired)
	if err != nil || head != view.Desired.Revision() {
		return err
	}
	return view.HoldBranch().Lift(ctx, holds.Lift{IDs: []string{h.placed}})
}

// hold returns the hold that protects the rollback.
func (r *Restoration) hold(c *publish.Change) holds.Hold {
	unchanged := slices.DeleteFunc(slices.Clone(r.units), func(name string) bool { return slices.Contains(c.Units, name) })
	return holds.Hold{Environment: r.environment, From: r.states.head.Revision(), Target: r.states.target.Revision(),
		Reason: r.reason, Units: c.Units, Unchanged: unchanged, AddedProducers: producersByReader(r.states.current, r.producers)}
}

// preview returns the view that the rollback and its hold would give. It is used to compare the restored values with
// the live ones.
func (r *Restoration) preview(ctx context.Context, view *environment.View, c *publish.Change) (*environment.View, error) {
	return view.WithHolds(view.Holds.With(r.hold(c))).AfterEdits(ctx, c.Edits, c.Message)
}
