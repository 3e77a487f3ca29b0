package inspect

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// A LockedUnit describes the lease of a Unit for the user. A run takes that lease before it changes the Unit, so that no other run does
// so at the same time. That run is the lease's holder.
type LockedUnit struct {
	Report report.Lease
	// Reason names the holder and the remedy.
	Reason reason.List
	// Running reports that the holder is known to be still running, and has not left the lease to an operator.
	Running bool
	// Facts are those from which Reason is worded.
	Facts reason.Lease
}

// Leases returns the environment's leases by Unit.
func (r *Reader) Leases(ctx context.Context, s *environment.Scope, desired, observed *gitstate.Snapshot) (map[string]LockedUnit, error) {
	if r.Environments.Offline {
		return nil, nil
	}
	all, err := r.Runner.Leases.Own(ctx, s, desired, observed)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	out := map[string]LockedUnit{}
	for _, held := range all {
		l := held.EffectLease
		holder, _ := r.Runner.Leases.HolderOf(ctx, l)
		h := LockedUnit{Report: r.leaseReport(ctx, s, held, holder), Reason: r.Runner.Leases.Reason(ctx, s, l, ""),
			Facts: leases.Facts(s.Environment, l)}
		_, _, kept := lease.Kept(l)
		h.Running = holder == leases.HolderRunning && !kept
		if held.Ended {
			h.Reason = reason.LeaseLeftBehind.Of(h.Facts)
		}
		out[l.QualifiedName] = h
	}
	return out, nil
}

// leaseReport describes a lease for a report. Since stays zero if the time of acquisition cannot be determined exactly.
func (r *Reader) leaseReport(ctx context.Context, s *environment.Scope, held leases.Lease, known leases.HolderState) report.Lease {
	l := held.EffectLease
	ended := held.Ended
	out := report.Lease{Unit: l.QualifiedName, UID: l.UID, Token: l.Token, Owner: l.Owner, Page: r.Runner.Leases.RunPage(l), Ended: ended,
		Over: ended || known == leases.HolderEnded}
	ctx, cancel := context.WithTimeout(ctx, leases.LookupTimeout)
	defer cancel()
	if at, exact, err := s.Leases.Since(ctx, l); err == nil && exact {
		out.Since = at
	}
	return out
}

// word returns the state that get shows for the Unit: RUNNING while the holder may be active, and LEASED once it has ended.
func (l LockedUnit) word() string {
	if l.Report.Over {
		return "LEASED"
	}
	return "RUNNING"
}
