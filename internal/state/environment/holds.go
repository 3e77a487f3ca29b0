package environment

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// HoldRef returns the branch of the environment's holds.
func (v *View) HoldRef() string { return holds.Ref(v.Refs.Desired) }

// HoldBranch returns the writer of the environment's hold branch.
func (v *View) HoldBranch() holds.Branch {
	return holds.Branch{Store: v.repository.Store, Queue: v.repository.Queue, Environment: v.Environment, DesiredRef: v.Refs.Desired,
		By: v.repository.By, Refusal: v.Rules.CheckRefNames()}
}

// WithHolds returns the view with other holds. Its inputs are not checked again.
func (v *View) WithHolds(list holds.List) *View {
	changed := *v
	changed.Holds = list
	return &changed
}

// ReadWithHolds is ReadAt with the current holds, and the inputs that are outdated under those.
func (r *Repository) ReadWithHolds(ctx context.Context, s *Scope, desired, observedHead *gitstate.Snapshot) (*View, error) {
	v, err := r.ReadAt(s, desired, observedHead)
	if err != nil {
		return nil, err
	}
	return v.WithCurrentHolds(ctx)
}

// WithCurrentHolds returns the view with the holds of the present hold branch.
func (v *View) WithCurrentHolds(ctx context.Context) (*View, error) {
	heads, err := v.repository.Heads(ctx, v.HoldRef())
	if err != nil {
		return v, err
	}
	next, err := v.withHoldsAt(ctx, heads[v.HoldRef()])
	if err != nil {
		return v, err
	}
	return next.withOutdatedInputs(ctx)
}

// StoreImpliedHolds writes implied holds to the hold branch, if that does not exist yet. They are found only in the rollback
// commits since the last apply (see holds.Implied), so they would be lost with the next one. It returns the view with that branch.
func (v *View) StoreImpliedHolds(ctx context.Context) (*View, error) {
	if len(v.Holds) == 0 || v.HoldRevision != "" {
		return v, nil
	}
	if err := v.HoldBranch().StoreImplied(ctx); err != nil {
		return v, err
	}
	return v.WithCurrentHolds(ctx)
}

// withHoldsAt returns the view with the holds that are in force, given the head of the hold branch.
func (v *View) withHoldsAt(ctx context.Context, head *gitstate.Snapshot) (_ *View, err error) {
	next := v.WithHolds(nil)
	next.HoldRevision = orEmpty(head).Revision()
	if next.HoldRevision == "" && v.noImpliedHold {
		return next, nil
	}
	next.Holds, err = v.repository.holdsAt(ctx, v.Refs.Desired, v.Desired, head)
	if err == nil && next.HoldRevision == "" && len(next.Holds) == 0 {
		next.noImpliedHold = true
	}
	return next, err
}

// holdsAt returns the holds that are in force at the heads of a desired branch and its hold branch.
func (r *Repository) holdsAt(ctx context.Context, ref string, desired, head *gitstate.Snapshot) (holds.List, error) {
	if orEmpty(head).Revision() != "" {
		return holds.InForce(ctx, r.Store, head, desired.Revision())
	}
	implied, err := holds.Implied(ctx, r.Store, ref, desired)
	if r.Offline {
		return implied, nil // a shallow clone may lack the history, and an offline run publishes nothing
	}
	return implied, err
}
