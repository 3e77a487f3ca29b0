package converge

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// startDeletions starts due deletions and reports whether any are running or waiting. Deletions and applies never
// overlap in one run, because an old and a new Unit may manage the same resource, and the controller cannot detect
// that.
func (l *loop) startDeletions(ctx context.Context, due []string) (deleting bool, err error) {
	if appliesPending := l.workers.Pending() > l.ledger.destroying; appliesPending {
		return len(due) > 0, nil
	}
	for _, name := range due {
		if l.workers.Full() {
			break
		}
		if l.ledger.tried(name) {
			continue
		}
		if err := l.startDestroy(ctx, l.view().State.Unit(name)); err != nil {
			return true, err
		}
	}
	return l.ledger.destroying > 0 || l.ledger.teardownAwaitsAnswer(), nil
}

func (l *loop) startDestroy(ctx context.Context, u *observed.Unit) error {
	drivers := l.op.Runner.Drivers
	act := report.PlannedAction{Verb: report.WillDestroy, On: u.Name, Kind: u.Kind,
		Reason: reason.Marked.List().And(reason.Text(drivers.Retention(u.Kind, u.Spec)))}
	if drivers.Destroys(u.Kind, u.Spec) { // otherwise the task runs no driver
		if confirmed, err := l.confirm.tryDrivers(ctx, act); !confirmed {
			return err
		}
	}
	t, err := l.newTask(ctx, report.Destroy, u.Name, act.Reason)
	if err != nil {
		return err
	}
	t.Fallback = l.source.fallback(u)
	l.ledger.begin(u)
	l.workers.Start(ctx, t)
	return nil
}

// destroyBlocking tears down the Units whose names the documents reuse, so that the first publication can recreate
// them. If a teardown fails, only that Unit waits.
func (l *loop) destroyBlocking(ctx context.Context) error {
	for {
		started, err := l.startDeletions(ctx, dueDeletions(blockingDeletions(l.source.units(l.view().State)), l.ledger))
		l.drain()
		if err = errors.Join(err, ctx.Err()); err != nil || !started {
			return err
		}
		if err := l.askAgain(ctx); err != nil {
			return err
		}
		if err := l.source.refresh(ctx, nil); err != nil {
			return err
		}
	}
}

// finalizeRoots finishes the deletion of marked Stacks and StackTemplates that have no Units: it replaces each document with
// a tombstone. Those with Units are finalized together with their last Unit.
func (l *loop) finalizeRoots(ctx context.Context) error {
	roots, err := finalizableRoots(l.source.units(l.view().State))
	if err != nil || len(roots) == 0 {
		return err
	}
	if err := cmp.Or(l.view().Rules.CheckWritable(), l.view().RequireLiveDesired()); err != nil {
		return err
	}
	for _, root := range roots {
		message := fmt.Sprintf("Finalize deletion of %s %s", root.Kind, root.Name)
		result, err := l.op.Environments.Queue.Update(ctx, l.view().Refs.Desired, func(current *gitstate.Snapshot) ([]push.Change, error) {
			if current.BlobID(root.Path) != root.Blob { // another run has changed or finalized it
				return nil, nil
			}
			edits, err := finalizer.FinalizeRoot(current, root, "")
			return []push.Change{{Message: message, Edits: edits}}, err
		})
		if err != nil {
			return fmt.Errorf("finalize the deletion of %s %s: %w", root.Kind, root.Name, err)
		}
		if len(result.Commits) > 0 {
			l.ledger.progressed = true
			l.op.Report.Emit(report.RefUpdated{Plane: "desired", Ref: l.view().Refs.Desired, Old: result.Before.Revision(),
				New: result.After.Revision(), Message: message})
		}
		if err := l.source.refresh(ctx, result.After); err != nil {
			return err
		}
	}
	return nil
}

// fallback returns a copy of a marked Unit that uses the source files of this run. A teardown uses it if the Unit's
// pinned source is broken. It returns nil if there is no other source that may be used without review.
func (s *source) fallback(u *observed.Unit) *observed.Unit {
	if s.proposes() {
		return nil
	}
	return s.units(s.view.State).Documents.TeardownFallback(s.view.Scope, s.view.State, u, s.candidate, s.initial)
}
