package runner

import (
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/unsavedstate"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// A StateRecovery repairs the state of one Unit with its tool. Its results have the outcome Unchanged after a success.
type StateRecovery struct {
	session *Session
	task    Task
	tool    driver.StateRecoverer
}

// NewStateRecovery returns the StateRecovery for a task of the action Exec.
func (w *Session) NewStateRecovery(t Task) (StateRecovery, error) {
	tool, ok := w.executor.Drivers[t.Unit.Kind].(driver.StateRecoverer)
	if !ok {
		return StateRecovery{}, fmt.Errorf("Unit %s of kind %s has no Terraform state", t.Unit.Name, t.Unit.Kind)
	}
	return StateRecovery{session: w, task: t, tool: tool}, nil
}

// Unlock removes the state lock with an ID. It refuses while the Unit has the lease of a run that may be alive. removed is false after
// a failure, and if the state had no lock.
func (r StateRecovery) Unlock(ctx context.Context, id string) (result report.UnitResult, removed bool) {
	e := r.session.executor
	held, result, ok := e.lockForOperator(ctx, r.task)
	if !ok {
		return result, false
	}
	var unsaved driver.UnsavedState
	if held.kept != nil {
		unsaved, _ = lease.UnsavedState(held.kept)
	}
	err := r.call(driver.WithInheritedLock(ctx, held.file), func(ctx context.Context, u driver.Unit) (err error) {
		removed, err = r.tool.UnlockState(ctx, u, unsaved.Workspace, id)
		return err
	})
	done := "the state had no lock"
	if removed {
		done = "the state lock " + id + " was removed"
	}
	result = r.result(err, reason.Text(done))
	e.unlockAfter(ctx, held, r.task, err, &result)
	return result, removed && err == nil
}

// Push stores the unsaved state that a kept lease of the Unit has recorded, and then releases that lease. After any failure, the Unit
// stays blocked.
func (r StateRecovery) Push(ctx context.Context, kept *records.EffectLease) report.UnitResult {
	e, s := r.session.executor, r.session.scope
	facts := leases.Facts(s.Environment, kept)
	state, err := PushableState(kept)
	if err != nil {
		return r.refused(err, facts.Remedy(remedy.ConfirmRecovery))
	}
	content, err := e.Unsaved.Find(ctx, facts.UnsavedRun, state.Digest)
	if errors.Is(err, unsavedstate.ErrNotFound) && !r.mayStillUpload(ctx, kept) {
		return r.refused(err, facts.Remedy(remedy.ConfirmRecovery))
	}
	if err != nil { // the state may still exist, so another attempt comes first
		return r.refused(err, facts.StateRecovery()...)
	}
	err = r.call(ctx, func(ctx context.Context, u driver.Unit) error {
		return r.tool.PushState(ctx, u, state.Workspace, content)
	})
	if remedy.StateLockOf(err) != "" { // the push has not been tried
		return r.result(err, nil)
	}
	if err != nil {
		return r.refused(err, facts.Remedy(remedy.ConfirmRecovery))
	}
	ctx, cancel := pause.WithGracePeriod(ctx)
	defer cancel()
	if err := s.Leases.Release(ctx, kept); err != nil {
		return r.refused(fmt.Errorf("its state is stored, but its lease was not released: %w", err), facts.Remedy(remedy.ConfirmRecovery))
	}
	return r.result(nil, reason.LeaseReleased.With("its state was stored"))
}

// PushableState returns the unsaved state that Push looks for, or the reason why it refuses a kept lease.
func PushableState(kept *records.EffectLease) (driver.UnsavedState, error) {
	state, recorded := lease.UnsavedState(kept)
	if !recorded {
		return state, errors.New("the failed run recorded no digest, so an administrator must store its state")
	}
	return state, nil
}

// mayStillUpload reports whether the run that has kept a lease is known to be active, so that its artifact may yet appear.
func (r StateRecovery) mayStillUpload(ctx context.Context, kept *records.EffectLease) bool {
	held := *kept
	held.Owner, _, _ = lease.Kept(kept)
	holder, _ := r.session.executor.Leases.HolderOf(ctx, &held)
	return holder == leases.HolderRunning
}

// call runs the tool in the Unit's checkout, with its secrets.
func (r StateRecovery) call(ctx context.Context, run func(context.Context, driver.Unit) error) error {
	return r.session.callDriver(ctx, r.task, func(*report.Explanation) {}, run)
}

// result returns a failure for an error, and otherwise a success with a reason.
func (r StateRecovery) result(err error, done reason.List) report.UnitResult {
	u := r.task.Unit
	if err != nil {
		failure := report.Failure{Err: r.session.executor.Masker.String(err.Error()), Remedies: remedy.Of(err)}
		return report.UnitResult{Unit: u.Name, Kind: u.Kind, Outcome: report.Failed, State: report.Ready, Failure: failure}
	}
	return report.UnitResult{Unit: u.Name, Kind: u.Kind, Outcome: report.Unchanged, Reason: done, State: report.Ready}
}

// refused returns a failure with other remedies than those of its error.
func (r StateRecovery) refused(err error, remedies ...remedy.Remedy) report.UnitResult {
	result := r.result(err, nil)
	result.Remedies = remedies
	return result
}

// lockForOperator is lock for a task of the action Exec, which may be a step of a state recovery. Such a task runs although the Unit
// is blocked. A kept lease already excludes deployments, so the task runs under it, and leaves it in place.
func (e *Executor) lockForOperator(ctx context.Context, t Task) (unitLock *lock, result report.UnitResult, ok bool) {
	if err := t.view.Rules.CheckWritable(); err != nil {
		return nil, e.lockFailure(ctx, t, err), false
	}
	if err := e.Unsaved.Share(ctx, t.view.Scope, t.Unit.Name); err != nil {
		return nil, e.lockFailure(ctx, t, err), false
	}
	held, err := e.Leases.OfUnit(ctx, &t.view, t.Unit)
	if err != nil {
		return nil, e.lockFailure(ctx, t, err), false
	}
	if held.IsKept() {
		return &lock{kept: held.EffectLease}, notStarted(t, report.Waiting, nil), true
	}
	t.Reapply = true // a current Receipt is no reason to skip the command
	return e.lockUnblocked(ctx, t)
}
