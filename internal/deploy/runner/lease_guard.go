package runner

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// LeasesOver finds the leases that forbid to change the named Units, by Unit. A lease counts when its holder works on this
// environment: a branch may serve several, whose Units have the same names and even the same UIDs, so that only the
// history of the desired branch tells whose lease it is. Leases of other environments never block (chapter D, 6.7).
//
// heads hold the lease branch, as the publication pins it.
func (e *Executor) LeasesOver(ctx context.Context, s *environment.Scope, heads map[string]*gitstate.Snapshot, current,
	observed *gitstate.Snapshot, changed []string) (map[string]*resource.EffectLease, error) {
	if s.Leases == nil || len(changed) == 0 || current.Revision() == "" {
		return nil, nil
	}
	branch := heads[s.Leases.Ref()]
	if branch == nil {
		return nil, nil
	}
	out := map[string]*resource.EffectLease{}
	for _, name := range changed {
		l, err := lease.Find(branch, name)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", s.Leases.Ref(), err)
		}
		if l == nil {
			continue
		}
		ours, err := e.LeaseIsOurs(ctx, current, l)
		if err != nil {
			return nil, err
		}
		ended, err := e.EndedByReceipt(ctx, current, observed, l)
		if err != nil {
			return nil, err
		}
		if ours && !ended && !e.Replaceable(ctx, l) {
			out[name] = l
		}
	}
	return out, nil
}

// LeaseIsOurs tells whether the lease was taken for the environment with this desired branch.
func (e *Executor) LeaseIsOurs(ctx context.Context, desired *gitstate.Snapshot, l *resource.EffectLease) (bool, error) {
	if l.DesiredRevision == desired.Revision() {
		return true, nil
	}
	return e.store.History.IsAncestor(ctx, l.DesiredRevision, desired.Revision())
}

// effectEnded tells whether it is recorded that the effect behind a lease has ended, so that a run which was stopped before
// it released the lease needs nobody's help: the Receipt's controller carries the lease's token, or the Unit has a
// tombstone (chapter D, 6.3 and 7.6).
func (e *Executor) effectEnded(ctx context.Context, desired *gitstate.Snapshot, controller *document.Node,
	l *resource.EffectLease) (bool, error) {
	if controller.Get("lease").Str() == l.Token {
		return true, nil
	}
	if l.Snapshot == nil || l.Snapshot.GVK.Kind == "" {
		return false, nil
	}
	grave := &resource.Tombstone{GVK: l.Snapshot.GVK, QualifiedName: l.QualifiedName, UID: l.UID}
	if desired.BlobID(grave.Path()) == "" {
		return false, nil
	}
	return e.LeaseIsOurs(ctx, desired, l)
}

// EndedByReceipt is effectEnded with the Receipt that the observed branch holds for the lease's Unit.
func (e *Executor) EndedByReceipt(ctx context.Context, desired, observed *gitstate.Snapshot, l *resource.EffectLease) (bool, error) {
	receipt, err := existingReceipt(observed, l.QualifiedName)
	if err != nil {
		return false, err
	}
	return e.effectEnded(ctx, desired, controllerOf(receipt), l)
}

// controllerOf is status.controller of a Receipt, nil without one.
func controllerOf(r *resource.Receipt) *document.Node {
	if r == nil {
		return nil
	}
	return r.Controller
}

// EndedLeases are the leases that runs left behind although their effects have ended on record. others tells whether there
// are leases besides.
func (e *Executor) EndedLeases(ctx context.Context, view *environment.View) (out []*resource.EffectLease, others bool, err error) {
	leases, err := e.Leases(ctx, view.Scope)
	if err != nil {
		return nil, false, err
	}
	for _, l := range leases {
		ended, err := e.EndedByReceipt(ctx, view.Desired, view.Observed, l)
		if err != nil {
			return nil, false, err
		}
		if ended {
			out = append(out, l)
		} else {
			others = true
		}
	}
	return out, others, nil
}

// ReleaseEnded releases the leases that runs left behind although their effects have ended on record. It tells whether it
// released any.
func (e *Executor) ReleaseEnded(ctx context.Context, view *environment.View) (bool, error) {
	leases, _, err := e.EndedLeases(ctx, view)
	if err != nil {
		return false, err
	}
	return e.ReleaseAll(ctx, view.Scope, leases)
}

// ReleaseAll releases leases whose effects have ended. It tells whether it released any.
func (e *Executor) ReleaseAll(ctx context.Context, s *environment.Scope, leases []*resource.EffectLease) (bool, error) {
	released := false
	for _, l := range leases {
		if err := s.Leases.Release(ctx, l); err != nil {
			var other *lease.MismatchError
			if errors.As(err, &other) { // somebody else released it and took it anew
				continue
			}
			return released, err
		}
		released = true
		e.Emit(report.LeftoverLeaseReleased{Unit: l.QualifiedName, Owner: l.Owner})
	}
	return released, nil
}

// Leases reads the environment's lease branch; none when leases are off.
func (e *Executor) Leases(ctx context.Context, s *environment.Scope) ([]*resource.EffectLease, error) {
	if s.Leases == nil {
		return nil, nil
	}
	heads, err := e.store.Remote.Fetch(ctx, s.Leases.Ref())
	if err != nil || heads[s.Leases.Ref()] == nil {
		return nil, err
	}
	leases, err := lease.All(heads[s.Leases.Ref()])
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", s.Leases.Ref(), err)
	}
	return leases, nil
}

// ReportLeases notes who holds which Unit of the environment, and how an abandoned lease is recovered; verbose, how any is.
func (e *Executor) ReportLeases(ctx context.Context, view *environment.View, verbose bool) error {
	if err := e.reportLocalHolds(view); err != nil || view.Leases == nil {
		return err
	}
	return e.ReportLeasesOf(ctx, view, func(string) bool { return true }, verbose)
}

// ReportLeasesOf is tellLeases for the Units that are wanted.
func (e *Executor) ReportLeasesOf(ctx context.Context, view *environment.View, wanted func(unit string) bool, verbose bool) error {
	leases, err := e.Leases(ctx, view.Scope)
	if err != nil {
		return err
	}
	for _, l := range leases {
		if !wanted(l.QualifiedName) {
			continue
		}
		ours, err := e.LeaseIsOurs(ctx, view.Desired, l)
		if err != nil {
			return err
		}
		if !ours {
			continue
		}
		ended, err := e.EndedByReceipt(ctx, view.Desired, view.Observed, l)
		if err != nil {
			return err
		}
		text := e.HeldReason(ctx, view.Scope, l, "")
		if command := RecoverCommand(view.Environment, l); verbose && !strings.Contains(text, command) {
			text += "; once the run and all its processes have stopped: " + command
		}
		if ended {
			text = fmt.Sprintf("by %s, which left it behind although its effect had ended; the next converge releases it", l.Owner)
		}
		e.Emit(report.UnitLeased{Unit: l.QualifiedName, Holder: text})
	}
	return nil
}
