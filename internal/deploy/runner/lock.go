package runner

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/journal"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/locallock"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// A lock is a Unit's effect lease or, in a Project without leases, its lock on this machine.
type lock struct {
	lease *resource.EffectLease // nil without leases
	// release may join the push that ends the task. It is nil without leases.
	release *gitstate.Extra
	// journal is set if the task's attempt record may have been pushed with the lease.
	journal *journal.Journal
	// file holds the lock of this machine, nil without one.
	file *os.File
}

// token returns the token of the lease, or "" without leases.
func (h *lock) token() string {
	if h.lease == nil {
		return ""
	}
	return h.lease.Token
}

// lock locks the Unit, then checks that its document is still desired and not yet deployed. If the driver must not start, ok is false
// and the result has the reason. If the task has a journal, its attempt starts with the lease.
func (e *Executor) lock(ctx context.Context, t Task) (h *lock, result report.UnitResult, ok bool) {
	s, destroy := t.view.Scope, t.tearsDown()
	result = report.UnitResult{Unit: t.Unit.Name, Kind: t.Unit.Kind, State: report.Ready, Outcome: report.Waiting,
		Producers: t.Unit.Producers()}
	if destroy {
		result.State = report.Wait
	}
	done, waited := false, false
	reason := ""
	err := e.Unsaved.Share(ctx, s, t.Unit.Name)
	for _, name := range append(t.predecessors(), t.Unit.Name) {
		if err == nil && reason == "" {
			reason, err = e.Unsaved.Reason(s, name)
		}
	}
	result.Stuck = reason != ""
	if t.Contended && err == nil && reason == "" {
		reason, done, err = e.recheck(ctx, t)
	}
	if err == nil && reason == "" && t.evidence == nil {
		err = e.checkRecordable(ctx, s)
	}
	if err == nil && reason == "" {
		h, waited, err = e.lockOrLease(ctx, t)
	}
	var held *lease.LockedError
	if errors.As(err, &held) {
		result.Reason, result.Stuck = e.Leases.Reason(ctx, s, held.Lease, t.Unit.Metadata.UID), e.Leases.Stuck(ctx, held.Lease)
		return nil, result, false
	}
	if err == nil && h != nil && (waited || destroy) {
		if reason, done, err = e.recheck(ctx, t); err != nil || reason != "" {
			e.unlock(ctx, s, h)
		}
	}
	switch {
	case err != nil:
		result.Outcome, result.Err = report.Failed, e.Masker.String(fmt.Sprintf("nothing was run: %s", err))
		return nil, result, false
	case done:
		result.State, result.Outcome = report.Clean, report.Unchanged
	}
	result.Reason = reason
	return h, result, reason == ""
}

// lockOrLease acquires the lease or the local lock. waited reports that the state must be read again.
func (e *Executor) lockOrLease(ctx context.Context, t Task) (h *lock, waited bool, err error) {
	s := t.view.Scope
	if s.Leases == nil {
		f, waited, err := locallock.Acquire(ctx, e.LockDir, locallock.Name(e.Root, s.Environment, t.Unit.Name),
			func() {
				e.Emit(report.Notef("LOCKED", "%s: waiting for another local run in this clone, or for a tool that outlived a killed run",
					t.Unit.Name))
			})
		return &lock{file: f}, waited, err
	}
	h = &lock{}
	var attempt *gitstate.Extra
	if t.journal != nil && !t.MayRestamp() {
		h.journal, attempt = t.journal, t.journal.StartEarly()
	}
	l, err := e.acquireLease(ctx, t, attempt)
	var held *lease.LockedError
	if err != nil {
		if !errors.As(err, &held) { // the push may have succeeded anyway
			e.releaseLease(ctx, s, l)
		}
		return nil, false, err
	}
	h.lease, h.release = l, s.Leases.Releasing(l)
	return h, true, nil
}

// unlock releases a Unit.
func (e *Executor) unlock(ctx context.Context, s *environment.Scope, h *lock) {
	if h.journal != nil {
		e.withdrawAttempt(ctx, h)
	}
	if !h.release.Published() {
		e.releaseLease(ctx, s, h.lease)
	}
	locallock.Release(h.file)
}

// withdrawAttempt removes the record of a task that did nothing. A failure is only a warning, because the Unit has to run anyway.
func (e *Executor) withdrawAttempt(ctx context.Context, h *lock) {
	ctx, cancel := pause.AfterEffect(ctx)
	defer cancel()
	if err := h.journal.Withdraw(ctx, h.release); err != nil {
		e.Emit(report.Problem{Severity: report.Warning, Unit: h.lease.QualifiedName,
			Message: "it was not changed, but its attempt record says that it may have been: " + e.Masker.String(err.Error())})
	}
}

// acquireLease takes the Unit's lease at the task's desired revision. attempt may be nil.
func (e *Executor) acquireLease(ctx context.Context, t Task, attempt *gitstate.Extra) (*resource.EffectLease, error) {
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
		Ended: func(held *resource.EffectLease) (bool, error) {
			ended, err := e.Leases.EffectEnded(ctx, desired, receipt, held)
			if err != nil || ended || held.UID != t.Unit.Metadata.UID || !e.Leases.Replaceable(ctx, held) {
				return ended, err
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

// recheck reads the branches again. A reason means that the driver must not start; done, that another run deployed the Unit.
func (e *Executor) recheck(ctx context.Context, t Task) (reason string, done bool, err error) {
	s, destroy := t.view.Scope, t.tearsDown()
	heads, err := e.store.Remote.Fetch(ctx, s.Refs.Desired, s.Refs.Observed)
	if err != nil {
		return "", false, err
	}
	d, o := heads[s.Refs.Desired], heads[s.Refs.Observed]
	if d == nil || d.BlobID(t.Unit.Path) != t.Unit.Blob {
		return fmt.Sprintf("its desired document changed on %s before its driver started; the next run works on the new one",
			s.Refs.Desired), false, nil
	}
	if destroy && d.Revision() != t.revision() {
		state, err := e.Environments.LoadDesired(s, d)
		if err != nil {
			return "", false, err
		}
		if blockers := teardown.Blockers(state, t.Unit.Name); len(blockers) > 0 {
			return teardown.Pending(t.Unit.Metadata, blockers), false, nil
		}
	}
	if destroy {
		consumers, err := e.Environments.ExternalConsumers(ctx, s)
		if blockers := consumers[t.Unit.Name]; len(blockers) > 0 {
			return teardown.Pending(t.Unit.Metadata, blockers), false, nil
		}
		return "", false, err
	}
	if o == nil || t.Reapply {
		return "", false, nil
	}
	if done, err := journal.Deployed(o, t.Unit, t.inputs.generations); err != nil || !done {
		return "", false, err
	}
	return journal.DeployedElsewhere, true, nil
}

// unlockAfter releases a Unit after a success or failure. After a killed tool or an unsaved state, the Unit stays blocked and the
// result explains the recovery (docs/spec/reconcile.md, section 6.6).
func (e *Executor) unlockAfter(ctx context.Context, h *lock, t Task, effect error, result *report.UnitResult) {
	s := t.view.Scope
	if left := driver.LeftoverOf(effect); left != nil && left.Blocks {
		result.Err += "\n" + e.Masker.String(e.Unsaved.Add(ctx, s, h.lease, t.Unit, left))
		locallock.Release(h.file)
		return
	}
	if h.lease != nil && effectUnknown(effect) {
		result.Err += fmt.Sprintf("\nIts changes are unknown, so the Unit stays leased. Once all its processes have stopped: %s", leases.RecoverCommand(s.Environment, h.lease))
		locallock.Release(h.file)
		return
	}
	e.unlock(ctx, s, h)
}

// releaseLease releases a lease. A failure is only a warning, because the driver's outcome stands.
func (e *Executor) releaseLease(ctx context.Context, s *environment.Scope, l *resource.EffectLease) {
	if l == nil {
		return
	}
	ctx, cancel := pause.AfterEffect(ctx)
	defer cancel()
	if err := s.Leases.Release(ctx, l); err != nil {
		e.Emit(report.Problem{Severity: report.Warning, Unit: l.QualifiedName,
			Message: "its lease was not released: " + e.Masker.String(err.Error()),
			Fix:     "run " + leases.RecoverCommand(s.Environment, l)})
	}
}

// effectUnknown reports whether any error in err's tree comes from a killed tool.
func effectUnknown(err error) bool {
	if known, ok := err.(*driver.Error); ok && known.EffectUnknown { //nolint:errorlint // the whole tree is walked below
		return true
	}
	switch e := err.(type) { //nolint:errorlint // walks the tree itself
	case interface{ Unwrap() error }:
		return effectUnknown(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, inner := range e.Unwrap() {
			if effectUnknown(inner) {
				return true
			}
		}
	}
	return false
}
