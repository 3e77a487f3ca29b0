// Package leases decides whether an effect lease still blocks its Unit, and explains how to release it. Package state/lease stores leases.
//
// An effect lease is a lock on one Unit, stored on a Git branch. A run takes it before the driver starts and releases it afterwards. A
// killed run leaves its lease behind, and the run's tools may still be working, so a lease does not simply expire.
package leases

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Inspector examines the leases of one repository. It is safe for concurrent use.
type Inspector struct {
	Store *gitstate.Store
	// Owner and RunURL identify this run.
	Owner, RunURL string
	// WorkflowRun queries the forge, and is nil without one.
	WorkflowRun func(ctx context.Context, run int64, attempt int) (forge.Run, error)
	Emit        func(report.Event)
	Now         func() time.Time

	runs knownRuns
}

// Blocking returns, by Unit, the leases that forbid changing the desired documents of the Units in changed. current and observed are the
// heads of the desired and the observed branch, and heads must include the lease branch.
//
// Environments may share the lease branch and even UIDs, so a lease counts only if it was taken at a commit in the history of current.
func (in *Inspector) Blocking(ctx context.Context, s *environment.Scope, heads map[string]*gitstate.Snapshot, current,
	observed *gitstate.Snapshot, changed []string) (map[string]*records.EffectLease, error) {
	if s.Leases == nil || len(changed) == 0 || current.Revision() == "" {
		return nil, nil
	}
	branch := heads[s.Leases.Ref()]
	if branch == nil {
		return nil, nil
	}
	out := map[string]*records.EffectLease{}
	for _, name := range changed {
		l, err := lease.Find(branch, name)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", s.Leases.Ref(), err)
		}
		if l == nil {
			continue
		}
		ours, err := in.IsOurs(ctx, current, l)
		if err != nil {
			return nil, err
		}
		ended, err := in.EndedByReceipt(ctx, current, observed, l)
		if err != nil {
			return nil, err
		}
		if ours && !ended && !in.Replaceable(ctx, l) {
			out[name] = l
		}
	}
	return out, nil
}

// A BlockingLease is a lease that keeps a run from changing a Unit, or from starting its tool.
type BlockingLease struct {
	Unit   string
	Reason reason.List
	// Lasts is set if only a state recovery ends it. Any other lease may end before a previewed job starts.
	Lasts bool
}

// Obstacles returns the leases that are Blocking some Units of a view now, in their order.
func (in *Inspector) Obstacles(ctx context.Context, view *environment.View, units ...string) (obstacles []BlockingLease, _ error) {
	if view.Leases == nil {
		return nil, nil
	}
	heads, err := in.Store.Remote.Fetch(ctx, view.Leases.Ref())
	if err != nil {
		return nil, err
	}
	blocking, err := in.Blocking(ctx, view.Scope, heads, view.Desired, view.Observed, units)
	for _, unit := range units {
		if l := blocking[unit]; l != nil {
			obstacles = append(obstacles, BlockingLease{Unit: unit, Reason: in.Reason(ctx, view.Scope, l, ""), Lasts: Lease{EffectLease: l}.IsKept()})
		}
	}
	return obstacles, err
}

// LastingObstacles returns those of the Obstacles that last.
func (in *Inspector) LastingObstacles(ctx context.Context, view *environment.View, units ...string) ([]BlockingLease, error) {
	obstacles, err := in.Obstacles(ctx, view, units...)
	return slices.DeleteFunc(obstacles, func(o BlockingLease) bool { return !o.Lasts }), err
}

// IsOurs reports whether the lease was taken for the environment with this desired branch.
func (in *Inspector) IsOurs(ctx context.Context, desired *gitstate.Snapshot, l *records.EffectLease) (bool, error) {
	if l.DesiredRevision == desired.Revision() {
		return true, nil
	}
	return in.Store.History.IsAncestor(ctx, l.DesiredRevision, desired.Revision())
}

// EffectEnded reports whether the lease's work is recorded as finished: the Receipt, which may be nil, has its token, or the Unit has
// a tombstone. Such a lease is safe to release.
func (in *Inspector) EffectEnded(ctx context.Context, desired *gitstate.Snapshot, receipt *resource.Receipt,
	l *records.EffectLease) (bool, error) {
	if receipt != nil && receipt.Controller.Get("lease").Str() == l.Token {
		return true, nil
	}
	if l.Snapshot == nil || l.Snapshot.GVK.Kind == "" {
		return false, nil
	}
	tombstone := &records.Tombstone{GVK: l.Snapshot.GVK, QualifiedName: l.QualifiedName, UID: l.UID}
	if desired.BlobID(tombstone.Path()) == "" {
		return false, nil
	}
	return in.IsOurs(ctx, desired, l)
}

// EndedByReceipt is EffectEnded with the Receipt that the observed branch holds for the lease's Unit.
func (in *Inspector) EndedByReceipt(ctx context.Context, desired, observed *gitstate.Snapshot, l *records.EffectLease) (bool, error) {
	receipt, err := environment.ReceiptIn(observed, l.QualifiedName)
	if err != nil {
		return false, err
	}
	return in.EffectEnded(ctx, desired, receipt, l)
}

// Ended returns the leases whose work is recorded as finished. others reports whether more leases exist.
func (in *Inspector) Ended(ctx context.Context, view *environment.View) (out []*records.EffectLease, others bool, err error) {
	leases, err := in.List(ctx, view.Scope)
	if err != nil {
		return nil, false, err
	}
	for _, l := range leases {
		ended, err := in.EndedByReceipt(ctx, view.Desired, view.Observed, l)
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

// ReleaseEnded releases the leases that Ended returns, and reports whether there were any.
func (in *Inspector) ReleaseEnded(ctx context.Context, view *environment.View) (bool, error) {
	leases, _, err := in.Ended(ctx, view)
	if err != nil {
		return false, err
	}
	return in.ReleaseAll(ctx, view.Scope, leases)
}

// ReleaseAll releases finished leases, and reports whether it released any.
func (in *Inspector) ReleaseAll(ctx context.Context, s *environment.Scope, leases []*records.EffectLease) (bool, error) {
	released := false
	for _, l := range leases {
		if err := s.Leases.Release(ctx, l); err != nil {
			if _, ok := errors.AsType[*lease.MismatchError](err); ok { // another run has taken it since
				continue
			}
			return released, err
		}
		released = true
		in.Emit(report.Notef("RELEASED", "%s: %s", l.QualifiedName, reason.LeaseLeftBehind.Of(Facts(s.Environment, l))))
	}
	return released, nil
}

// List returns all leases on the environment's lease branch, or none if the Project uses no leases.
func (in *Inspector) List(ctx context.Context, s *environment.Scope) ([]*records.EffectLease, error) {
	if s.Leases == nil {
		return nil, nil
	}
	heads, err := in.Store.Remote.Fetch(ctx, s.Leases.Ref())
	if err != nil || heads[s.Leases.Ref()] == nil {
		return nil, err
	}
	leases, err := lease.All(heads[s.Leases.Ref()])
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", s.Leases.Ref(), err)
	}
	return leases, nil
}

// A Lease is an effect lease that was taken for this environment.
type Lease struct {
	*records.EffectLease
	// Ended is the result of EndedByReceipt.
	Ended bool
}

// IsKept reports whether the lease blocks its Unit until a state recovery. It is false for the zero value.
func (l Lease) IsKept() bool {
	if l.EffectLease == nil {
		return false
	}
	_, _, kept := lease.Kept(l.EffectLease)
	return kept
}

// OfUnit returns the lease that was taken for a Unit of a view, with its UID. Without one, it returns the zero value.
func (in *Inspector) OfUnit(ctx context.Context, view *environment.View, u *observed.Unit) (Lease, error) {
	own, err := in.Own(ctx, view.Scope, view.Desired, view.Observed)
	if i := slices.IndexFunc(own, func(l Lease) bool { return l.QualifiedName == u.Name && l.UID == u.Metadata.UID }); i >= 0 {
		return own[i], nil
	}
	return Lease{}, err
}

// Own returns the leases that were taken for the environment with this desired branch.
func (in *Inspector) Own(ctx context.Context, s *environment.Scope, desired, observed *gitstate.Snapshot) ([]Lease, error) {
	leases, err := in.List(ctx, s)
	if err != nil {
		return nil, err
	}
	var own []Lease
	for _, l := range leases {
		ours, err := in.IsOurs(ctx, desired, l)
		if err != nil {
			return nil, fmt.Errorf("find the environment of the lease of Unit %s: %w", l.QualifiedName, err)
		}
		if !ours {
			continue
		}
		ended, err := in.EndedByReceipt(ctx, desired, observed, l)
		if err != nil {
			return nil, err
		}
		own = append(own, Lease{l, ended})
	}
	return own, nil
}

// Report emits a note for the lease of each wanted Unit.
func (in *Inspector) Report(ctx context.Context, view *environment.View, wanted func(unit string) bool) error {
	own, err := in.Own(ctx, view.Scope, view.Desired, view.Observed)
	if err != nil {
		return err
	}
	for _, each := range own {
		l := each.EffectLease
		if !wanted(l.QualifiedName) {
			continue
		}
		text := in.Reason(ctx, view.Scope, l, "").String()
		if each.Ended {
			text = fmt.Sprintf("by %s, which left it behind although its effect had ended; the next converge releases it", l.Owner)
		}
		word := "LOCKED"
		if _, _, kept := lease.Kept(l); kept {
			word = "UNSAVED"
		}
		in.Emit(report.Notef(word, "%s: %s", l.QualifiedName, text).AsWarning())
	}
	return nil
}

// RequireOurs refuses to release the lease of another environment whose Unit has the same name on the same lease branch.
func (in *Inspector) RequireOurs(ctx context.Context, s *environment.Scope, l *records.EffectLease) error {
	heads, err := in.Store.Remote.Fetch(ctx, s.Refs.Desired)
	if err != nil {
		return err
	}
	ours := false
	if desired := heads[s.Refs.Desired]; desired != nil && desired.Revision() != "" {
		if ours, err = in.IsOurs(ctx, desired, l); err != nil {
			return err
		}
	}
	if !ours {
		return fmt.Errorf("the lease of Unit %s on %s was not taken for environment %s", l.QualifiedName, s.Leases.Ref(), s.Environment)
	}
	return nil
}

// A LeasedError refuses to change the desired documents of leased Units.
type LeasedError struct {
	Reasons map[string]reason.List // by Unit
	// Urgent is set if the change may be worth cancelling the run that holds a lease.
	Urgent bool
}

func (e *LeasedError) Error() string { return e.Explain().String() }

// Explain implements report.Explainer.
func (e *LeasedError) Explain() *report.Explanation {
	names := slices.Sorted(maps.Keys(e.Reasons))
	x := report.Explain("%s cannot be changed now, because of the lock of another run", report.Names(names))
	mayBeRunning := false
	for _, name := range names {
		facts, remedies := e.Reasons[name].Apart()
		x = x.Quoting(name + ": " + facts.String()).Offering(remedies...)
		mayBeRunning = mayBeRunning || facts.Has(reason.Leased, reason.LeasedByRunningProcess, reason.LeasedByRunningWorkflow)
	}
	if e.Urgent && mayBeRunning {
		return x.Advising("you can cancel that run, but cancelling a Terraform deployment can lose state")
	}
	return x
}
