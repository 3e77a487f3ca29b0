// Package unblock implements the operations that unblock Units after a failed run. They release the leases of runs
// that died, remove state locks, and push an unsaved state or confirm that it was recovered.
package unblock

import (
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/status"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// An Operation releases leases and repairs states.
type Operation struct {
	Environments *environment.Repository
	Runner       *runner.Executor
	Reconcile    *reconcile.Operation
	Status       *status.Reader
	Report       operation.Reporter
}

// A RecoverRequest asks to remove the lease of a dead run. The caller must know that the run has stopped.
type RecoverRequest struct {
	environment.Target
	Unit, UID, Token string
}

// RecoverEffectLease removes exactly the named lease, even of a deleted Unit. It returns the revision of the lease branch, or "" if
// there was no lease.
func (op *Operation) RecoverEffectLease(ctx context.Context, r RecoverRequest) (revision string, err error) {
	s, err := op.Environments.Open(ctx, r.Target)
	if err != nil {
		return "", err
	}
	s = op.Environments.WithLeasesInForce(ctx, s)
	if s.Leases == nil {
		return "", fmt.Errorf("the Project has no lease branch (spec.effectLease), so Unit %s cannot be leased", r.Unit)
	}
	revision, err = s.Leases.Recover(ctx, r.Unit, r.UID, r.Token)
	var other *lease.MismatchError
	switch {
	case errors.As(err, &other):
		return "", fmt.Errorf("%w; to recover that one: %s", err, leases.Facts(s.Environment, other.Lease).Remedy(remedy.ReleaseLease).Command())
	case err != nil:
		return "", err
	case revision == "":
		return "", op.reportNotLeased(ctx, s, r.Unit)
	default:
		op.Report.Emit(report.RefUpdated{Plane: "lease", Ref: s.Leases.Ref(), New: revision,
			Message: "Recover abandoned effect lease for " + r.Unit})
	}
	return revision, nil
}

// reportNotLeased logs that a Unit has no lease, or returns an error if its name is unknown.
func (op *Operation) reportNotLeased(ctx context.Context, s *environment.Scope, unit string) error {
	if view, err := op.Environments.Read(ctx, s); err == nil { // a recovery does not depend on readable branches
		if err := op.checkNames(view, []string{unit}, nil); err != nil {
			return err
		}
	}
	op.Report.Emit(notLeased(unit))
	return nil
}

// A ConfirmRecoveryRequest confirms that a Unit's state was recovered.
type ConfirmRecoveryRequest struct {
	environment.Target
	Unit string
}

// ConfirmRecovery unblocks a Unit after the user has recovered its unsaved state. A run whose tool could not save its state
// blocks the Unit on its own machine and keeps its lease. ConfirmRecovery removes both. It returns the new revision of the
// lease branch, or "" if it released no lease.
func (op *Operation) ConfirmRecovery(ctx context.Context, r ConfirmRecoveryRequest) (revision string, err error) {
	s, err := op.Environments.Open(ctx, r.Target)
	if err != nil {
		return "", err
	}
	s = op.Environments.WithLeasesInForce(ctx, s)
	released, err := op.Runner.Unsaved.Confirm(s, r.Unit)
	if err != nil || s.Leases == nil {
		return "", err
	}
	heads, err := op.Environments.Store.Remote.Fetch(ctx, s.Leases.Ref())
	if err != nil {
		return "", err
	}
	var held *records.EffectLease
	if branch := heads[s.Leases.Ref()]; branch != nil {
		if held, err = lease.Find(branch, r.Unit); err != nil {
			return "", fmt.Errorf("read %s: %w", s.Leases.Ref(), err)
		}
	}
	if held == nil && released {
		return "", nil
	}
	if held == nil {
		return "", fmt.Errorf("Unit %s needs no state recovery: there is no lease for it on %s", r.Unit, s.Leases.Ref())
	}
	if _, _, kept := lease.Kept(held); !kept {
		if released { // the local block is removed; the lease is an ordinary one of a killed run, and is recovered separately
			return "", nil
		}
		return "", fmt.Errorf("Unit %s needs no state recovery, but is leased by %s; to see the next step: gitopsctr status --environment %s", r.Unit, held.Owner, s.Environment)
	}
	if err := op.Runner.Leases.RequireOurs(ctx, s, held); err != nil {
		return "", err
	}
	revision, err = s.Leases.Recover(ctx, held.QualifiedName, held.UID, held.Token)
	if err != nil {
		return revision, err
	}
	op.Report.Emit(report.RefUpdated{Plane: "lease", Ref: s.Leases.Ref(), New: revision,
		Message: "Recover abandoned effect lease for " + r.Unit})
	return revision, nil
}
