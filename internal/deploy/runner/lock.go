package runner

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/journal"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/locallock"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// A lock is a Unit's effect lease or, in a Project without leases, its lock on this machine.
type lock struct {
	lease *records.EffectLease // nil without leases
	// kept is set in place of lease if the task runs under the lease of a state recovery; see lockForOperator.
	kept *records.EffectLease
	// release removes the lease, and is sent with the push that ends the task if possible. It is nil without leases.
	release *push.Extra
	// journal is set if the task's attempt record may have been pushed with the lease.
	journal *journal.Journal
	// attemptPushed reports that the observed branch has accepted that record.
	attemptPushed bool
	// file holds the lock of this machine, nil without one.
	file *os.File
}

// token returns the token of the lease, or "" without leases.
func (l *lock) token() string {
	if l.lease == nil {
		return ""
	}
	return l.lease.Token
}

// lock keeps other runs from working on the task's Unit. It then checks that the Unit's document is still desired and not yet deployed,
// because another run may have had the lock before. If the driver must not start, ok is false and the result has the reason.
//
// If the task has a journal, its attempt record may be pushed together with the lease (see Journal.StartEarly).
func (e *Executor) lock(ctx context.Context, t Task) (unitLock *lock, result report.UnitResult, ok bool) {
	if err := t.view.Rules.CheckWritable(); err != nil {
		return nil, e.lockFailure(ctx, t, err), false
	}
	unsaved, err := e.recoveryReason(ctx, t)
	if err != nil {
		return nil, e.lockFailure(ctx, t, err), false
	}
	if unsaved != nil {
		return nil, notStarted(t, report.Stuck, unsaved), false
	}
	return e.lockUnblocked(ctx, t)
}

// lockUnblocked is lock without its checks of the rules and of this machine's blocks.
func (e *Executor) lockUnblocked(ctx context.Context, t Task) (unitLock *lock, result report.UnitResult, ok bool) {
	s := t.view.Scope
	if t.Contended { // reading the branches is cheaper than taking a lease in vain
		if result, ok := e.stillNeeded(ctx, t); !ok {
			return nil, result, false
		}
	}
	unitLock, waited, err := e.lockOrLease(ctx, t)
	if err != nil {
		return nil, e.lockFailure(ctx, t, err), false
	}
	if t.evidence == nil { // after a finished teardown, no driver runs
		if err := e.checkRecordable(ctx, s, unitLock.attemptPushed); err != nil {
			e.unlock(ctx, s, unitLock)
			return nil, e.lockFailure(ctx, t, err), false
		}
	}
	if waited || t.tearsDown() {
		if result, ok := e.stillNeeded(ctx, t); !ok {
			e.unlock(ctx, s, unitLock)
			return nil, result, false
		}
	}
	return unitLock, notStarted(t, report.Waiting, nil), true
}

// recoveryReason returns why the Unit needs state recovery on this machine, under its own or an earlier name, or nil.
func (e *Executor) recoveryReason(ctx context.Context, t Task) (reason.List, error) {
	if err := e.Unsaved.Share(ctx, t.view.Scope, t.Unit.Name); err != nil {
		return nil, err
	}
	for _, name := range append(t.predecessors(), t.Unit.Name) {
		if why, err := e.Unsaved.Reason(t.view.Scope, name); err != nil || why != nil {
			return why, err
		}
	}
	return nil, nil
}

// stillNeeded reads the branches again and reports whether the driver should start. If not, the result says why.
func (e *Executor) stillNeeded(ctx context.Context, t Task) (report.UnitResult, bool) {
	why, deployed, err := e.recheck(ctx, t)
	if err != nil {
		return e.lockFailure(ctx, t, err), false
	}
	if deployed {
		return notStarted(t, report.Unchanged, why), false
	}
	return notStarted(t, report.Waiting, why), why == nil
}

// notStarted returns the result of a task whose driver has not run. The outcome Unchanged means that another run has deployed the Unit.
func notStarted(t Task, outcome report.Outcome, why reason.List) report.UnitResult {
	state := report.Ready
	switch {
	case outcome == report.Unchanged:
		state = report.Clean
	case t.tearsDown():
		state = report.Wait
	}
	return report.UnitResult{Unit: t.Unit.Name, Kind: t.Unit.Kind, Outcome: outcome, Reason: why, State: state, Producers: t.Unit.Producers()}
}

// lockFailure returns the result for an error of lock. If another run holds the lease, the Unit waits. Otherwise it has failed.
func (e *Executor) lockFailure(ctx context.Context, t Task, err error) report.UnitResult {
	if locked, ok := errors.AsType[*lease.LockedError](err); ok {
		why := e.Leases.Reason(ctx, t.view.Scope, locked.Lease, t.Unit.Metadata.UID)
		return notStarted(t, e.Leases.Outcome(ctx, locked.Lease), why)
	}
	result := notStarted(t, report.Failed, nil)
	result.Err = e.Masker.String(fmt.Sprintf("nothing was run: %s", err))
	return result
}

// lockOrLease acquires the lease or, without leases, the local lock. waited reports that another run may have worked on the
// Unit meanwhile, so that the branches must be read again. That is always so with a lease.
func (e *Executor) lockOrLease(ctx context.Context, t Task) (unitLock *lock, waited bool, err error) {
	s := t.view.Scope
	if s.Leases == nil {
		f, waited, err := locallock.Acquire(ctx, e.LockDir, locallock.Name(e.Root, s.Environment, t.Unit.Name),
			func() {
				e.Emit(report.Notef("LOCKED", "%s: waiting for another local run in this clone, or for a tool that outlived a killed run",
					t.Unit.Name))
			})
		return &lock{file: f}, waited, err
	}
	unitLock = &lock{}
	var attempt *push.Extra
	if t.journal != nil && !t.MayRestamp() {
		unitLock.journal = t.journal
		attempt = t.journal.StartEarly()
	}
	l, err := e.acquireLease(ctx, t, attempt)
	if err != nil {
		if !errors.As(err, new(*lease.LockedError)) { // the push may have succeeded anyway
			e.releaseLease(ctx, s, l)
		}
		return nil, false, err
	}
	unitLock.lease = l
	unitLock.attemptPushed = attempt.Published()
	unitLock.release = s.Leases.Releasing(l)
	return unitLock, true, nil
}

// acquireLease takes the Unit's lease at the task's desired revision. attempt may be nil.
func (e *Executor) acquireLease(ctx context.Context, t Task, attempt *push.Extra) (*records.EffectLease, error) {
	desired := t.view.Desired
	snapshot, err := lease.SnapshotOf(desired, t.Unit.Name)
	if err != nil {
		return nil, err
	}
	var receipt *resource.Receipt
	if t.receipt != nil {
		receipt = t.receipt.Receipt
	}
	return t.view.Leases.Acquire(ctx, lease.Claim{
		Unit: t.Unit.Name, UID: t.Unit.Metadata.UID, DesiredRevision: t.revision(), Snapshot: snapshot,
		Resume: t.evidence != nil, Extra: attempt,
		// Another run's lease is taken over if its work is recorded as finished, or if all processes of that run have stopped.
		Ended: func(held *records.EffectLease) (bool, error) {
			ended, err := e.Leases.EffectEnded(ctx, desired, receipt, held)
			if err != nil || ended {
				return ended, err
			}
			if held.UID != t.Unit.Metadata.UID || !e.Leases.Replaceable(ctx, held) {
				return false, nil
			}
			ours, err := e.Leases.IsOurs(ctx, desired, held)
			if ours {
				e.Emit(report.Notef("RELEASED", "%s: the lease of %s, a workflow run that has ended and whose grace period has passed",
					held.QualifiedName, held.Owner))
			}
			return ours, err
		},
	})
}

// recheck fetches the branches again. It returns a reason if the driver must not start. done reports that another run has
// deployed the Unit.
func (e *Executor) recheck(ctx context.Context, t Task) (why reason.List, done bool, err error) {
	s := t.view.Scope
	destroy := t.tearsDown()
	heads, err := e.store.Remote.Fetch(ctx, s.Refs.Desired, s.Refs.Observed)
	if err != nil {
		return nil, false, err
	}
	desiredHead := heads[s.Refs.Desired]
	observedHead := heads[s.Refs.Observed]
	if desiredHead == nil || desiredHead.BlobID(t.Unit.Path) != t.Unit.Blob {
		return reason.SupersededBeforeStart.On(s.Refs.Desired), false, nil
	}
	if destroy && desiredHead.Revision() != t.revision() {
		state, err := e.Environments.LoadDesired(s, desiredHead)
		if err != nil {
			return nil, false, err
		}
		if blockers := finalizer.Dependents(state, t.Unit.Name); len(blockers) > 0 {
			return finalizer.Pending(state, t.Unit, blockers), false, nil
		}
	}
	if destroy {
		consumers, err := e.Environments.ExternalConsumers(ctx, s)
		if blockers := consumers[t.Unit.Name]; len(blockers) > 0 {
			return finalizer.Pending(t.view.State, t.Unit, blockers), false, nil
		}
		return nil, false, err
	}
	if observedHead == nil || t.Reapply {
		return nil, false, nil
	}
	if done, err := journal.Deployed(observedHead, t.Unit, t.inputs.generations); err != nil || !done {
		return nil, false, err
	}
	return reason.DeployedElsewhere.List(), true, nil
}
