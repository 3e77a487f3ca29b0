package converge

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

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
