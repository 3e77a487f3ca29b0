package converge

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A loop is one converge in progress.
type loop struct {
	op      *Operation
	request Request
	source  *source
	workers *runner.Pool
	confirm *confirmation
	ledger  *ledger

	session   *runner.Session
	deletions deletionQueue
	carrier   carrier
	throttle  workset.Throttle
	// shown has the plans that the user has seen. It is nil unless the user can answer; see question.go.
	shown *planreview.Shown
}

// view returns the run's present view.
func (l *loop) view() *environment.View { return l.source.view }

// run starts drivers and collects their results until no Unit is ready. It then asks about unconfirmed plans, resumes deferred work
// and, behind a change gate, proposes the next change.
func (l *loop) run(ctx context.Context) error {
	defer l.drain()
	for {
		if err := errors.Join(l.startReady(ctx), ctx.Err()); err != nil {
			return err
		}
		stalled := l.workers.Idle() && !l.confirm.postponed
		switch {
		case stalled && len(l.ledger.unconfirmed) > 0:
			if err := l.askAgain(ctx); err != nil {
				return err
			}
			if err := l.refresh(ctx); err != nil {
				return err
			}
		case stalled:
			name := l.ledger.resumable()
			if name == "" {
				return l.source.propose(ctx)
			}
			if err := l.startApply(ctx, name, reason.Resumes.List()); err != nil {
				return err
			}
		case l.workers.Idle() || l.refreshDue():
			if err := l.refresh(ctx); err != nil {
				return err
			}
		default:
			// While all workers are busy, no consumer could start anyway, so Receipts may be delayed and pushed together.
			l.batchReceipts(l.workers.Saturated() && !l.lockstep())
			l.workers.Wait()
		}
	}
}

// converge previews the run, publishes the documents, cleans up after earlier runs and enters the loop.
func (l *loop) converge(ctx context.Context) (err error) {
	if l.session, err = l.op.Runner.NewSession(l.view()); err != nil {
		return err
	}
	l.workers = l.session.NewPool()
	l.confirm.workers = l.workers
	l.carrier.declined = map[string]string{}
	if err := l.source.chooseMode(ctx); err != nil {
		return err
	}
	abandoned, err := l.confirmRun(ctx)
	if err != nil {
		return err
	}
	if err := l.destroyBlocking(ctx); err != nil {
		return err
	}
	if err := l.advance(ctx); err != nil {
		return err
	}
	if l.view().Desired.Revision() == "" {
		return l.source.checkNothingDesired()
	}
	released, err := l.op.Runner.Leases.ReleaseAll(ctx, l.view().Scope, abandoned)
	l.ledger.progressed = l.ledger.progressed || released
	if err != nil {
		return err
	}
	if err := l.source.checkSelection(l.view().State); err != nil {
		return err
	}
	if err := l.finalizeRoots(ctx); err != nil {
		return err
	}
	if err := l.run(ctx); err != nil {
		return l.excuseLastRead(ctx, err)
	}
	return l.previewWaitingTeardowns(ctx)
}

// confirmRun previews the run and asks for confirmation before anything changes. It returns the leases that earlier runs
// failed to release although their work is finished.
func (l *loop) confirmRun(ctx context.Context) (abandoned []*records.EffectLease, err error) {
	l.source.view, err = l.confirm.Settle(ctx, l.view(), func(view *environment.View) (err error) {
		l.source.view = view
		abandoned, err = l.confirmView(ctx)
		return err
	})
	return abandoned, err
}

// confirmView is confirmRun for the present view.
func (l *loop) confirmView(ctx context.Context) (abandoned []*records.EffectLease, err error) {
	p, err := l.source.preview(ctx)
	if err != nil {
		return nil, err
	}
	if p.candidate == nil && l.view().Desired.Revision() == "" {
		return nil, nil
	}
	if err := l.source.checkSelection(p.next.State); err != nil {
		return nil, err
	}
	if abandoned, l.ledger.foreignLeases, err = l.op.Runner.Leases.Ended(ctx, l.view()); err != nil {
		return nil, err
	}
	acts, err := p.actions(abandoned, l.op.Runner.Drivers)
	if err != nil {
		return nil, err
	}
	units := append(report.DriverUnits(acts), p.changed...)
	if l.confirm.Stands(l.view(), units) {
		return abandoned, nil
	}
	l.confirm.know(l.view().State, l.view().State.Names())
	l.source.warnOfUnmerged(ctx, units)
	return abandoned, l.askFirst(ctx, p, acts)
}

// lockstep reports whether each result must be processed as soon as it arrives, without batching. That is needed
// under --max-steps and while another run competes for the Units.
func (l *loop) lockstep() bool { return l.request.MaxSteps > 0 || l.ledger.contended }

// refreshDue reports whether to collect finished tasks now. A refresh costs a publication, so it is throttled while
// there is other work.
func (l *loop) refreshDue() bool {
	if !l.workers.HasResults() {
		return false
	}
	return !l.workers.Saturated() || l.lockstep() || l.throttle.Due()
}

// refresh records finished tasks, reads the branches again and publishes the documents that no longer wait.
func (l *loop) refresh(ctx context.Context) error {
	defer l.throttle.Done(time.Now())
	l.ledger.settle(l.workers.Collect())
	if err := l.source.refresh(ctx, nil); err != nil {
		return err
	}
	return l.advance(ctx)
}

// advance lets the source publish. If that would overwrite the work of another run, it plans and asks again once the pool is idle.
func (l *loop) advance(ctx context.Context) error {
	for {
		l.confirm.postponed = false
		l.confirm.overtaken = nil
		if err := l.source.advance(ctx); err != nil {
			return err
		}
		if len(l.confirm.overtaken) == 0 || !l.workers.Idle() {
			return nil
		}
		l.confirm.Expire(l.confirm.overtaken)
		if _, err := l.confirmRun(ctx); err != nil {
			return err
		}
		l.restartStopped() // the new question had their plans too
	}
}

// drain waits for all tasks and records their results.
func (l *loop) drain() {
	l.batchReceipts(false)
	l.ledger.settle(l.workers.Drain())
}

// batchReceipts turns the batching of pushes to the observed branch on or off.
func (l *loop) batchReceipts(on bool) {
	l.op.Environments.Queue.SetBatching(l.view().Refs.Observed, on)
}

// excuseLastRead turns the error of a loop into a warning if it is a failed read, and the run's own pushes show that no work is left.
// Otherwise it returns the error. A failure would invite a retry, and the retry of a finished rollback to "previous" goes back another release.
func (l *loop) excuseLastRead(ctx context.Context, err error) error {
	if !l.ledger.progressed || !environment.IsReadFailure(err) || ctx.Err() != nil {
		return err
	}
	if l.source.followOwnPushes(ctx) != nil || !l.source.exhausted(ctx) || !l.finished(ctx) {
		return err
	}
	l.source.note(report.Warning, operation.Unconfirmed(err))
	return nil
}

// finished reports whether every covered Unit of the view is clean, and none is still to be reapplied or deleted.
func (l *loop) finished(ctx context.Context) bool {
	var run report.Run
	if err := (result{op: l.op, view: l.view(), source: l.source, ledger: l.ledger}).fill(ctx, &run, false); err != nil {
		return false
	}
	notReapplied := func(name string) bool { return l.ledger.records[name] == nil }
	pending := slices.ContainsFunc(l.ledger.reapplied.all, notReapplied) || len(pendingDeletions(l.source.units(l.view().State))) > 0
	return run.Result == report.RunClean && !pending
}

// exhausted reports whether the source has nothing more to publish or propose on its view.
func (s *source) exhausted(ctx context.Context) bool {
	switch {
	case s.afterChain != nil && s.applier != s.afterChain:
		return false // the run's own documents are still to come
	case s.mode == desiredOnly, s.mode == superseded:
		return true
	}
	candidate, err := s.applier.Candidate(ctx, s.view)
	if err != nil || len(candidate.Edits()) > 0 {
		return false
	}
	s.candidate = candidate
	return true
}
