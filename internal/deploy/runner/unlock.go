package runner

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/locallock"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// unlockAfter releases a Unit after a success or failure. After a killed tool or an unsaved state, the Unit stays blocked and the
// result explains the recovery.
func (e *Executor) unlockAfter(ctx context.Context, unitLock *lock, t Task, driverErr error, result *report.UnitResult) {
	s := t.view.Scope
	if left := driver.LeftoverOf(driverErr); left != nil && left.Blocks {
		instructions, remedies := e.Unsaved.Add(ctx, s, cmp.Or(unitLock.lease, unitLock.kept), t.Unit, left)
		result.StateRecovery = "\n" + e.Masker.String(instructions)
		result.Err += result.StateRecovery
		result.Remedies = append(result.Remedies, remedies...)
		locallock.Release(unitLock.file)
		return
	}
	if unitLock.lease != nil && effectUnknown(driverErr) {
		facts := leases.Facts(s.Environment, unitLock.lease)
		result.Err += "\nIts changes are unknown, so the Unit stays leased. Once all its processes have stopped: " + facts.RecoverCommands()
		result.Remedies = append(facts.Recovery(), result.Remedies...)
		locallock.Release(unitLock.file)
		return
	}
	e.unlock(ctx, s, unitLock)
}

// unlock releases a Unit.
func (e *Executor) unlock(ctx context.Context, s *environment.Scope, unitLock *lock) {
	if unitLock.journal != nil {
		e.withdrawAttempt(ctx, unitLock)
	}
	if !unitLock.release.Published() {
		e.releaseLease(ctx, s, unitLock.lease)
	}
	locallock.Release(unitLock.file)
}

// withdrawAttempt removes the record of a task that did nothing. A failure is only a warning, because the Unit has to run anyway.
func (e *Executor) withdrawAttempt(ctx context.Context, unitLock *lock) {
	ctx, cancel := pause.WithGracePeriod(ctx)
	defer cancel()
	if err := unitLock.journal.Withdraw(ctx, unitLock.release); err != nil {
		e.Emit(report.Explain("this Unit was not changed, but its record says that it may have been").Quoting(err.Error()).
			UnitProblem(report.Warning, unitLock.lease.QualifiedName))
	}
}

// releaseLease releases a lease. A failure is only a warning, because the driver's outcome stands.
func (e *Executor) releaseLease(ctx context.Context, s *environment.Scope, l *records.EffectLease) {
	if l == nil {
		return
	}
	ctx, cancel := pause.WithGracePeriod(ctx)
	defer cancel()
	if err := s.Leases.Release(ctx, l); err != nil {
		e.Emit(report.Explain("the lock of this Unit was not released").Quoting(err.Error()).
			Offering(leases.Facts(s.Environment, l).Recovery()...).UnitProblem(report.Warning, l.QualifiedName))
	}
}

// needsStateRecovery reports whether a driver's error blocks its Unit.
func needsStateRecovery(err error) bool {
	left := driver.LeftoverOf(err)
	return left != nil && left.Blocks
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
		return slices.ContainsFunc(e.Unwrap(), effectUnknown)
	}
	return false
}
