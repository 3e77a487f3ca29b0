package converge

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// previewWaitingTeardowns plans the teardowns that are queued behind a teardown that needs an approval. The run can
// then report all approval codes at once, instead of one dependency level per run. If a plan fails, its Unit waits
// without a code.
func (l *loop) previewWaitingTeardowns(ctx context.Context) error {
	if !l.ledger.teardownNeedsApproval() {
		return nil
	}
	state := l.view().State
	waiting := slices.DeleteFunc(completable(state, pendingDeletions(l.source.units(state)), nil), func(name string) bool {
		u := state.Unit(name)
		return l.ledger.tried(name) || !l.op.Runner.Drivers.Destroys(u.Kind, u.Spec)
	})
	var tasks []runner.Task
	for _, name := range waiting {
		t, err := l.op.Runner.NewTask(ctx, l.view(), report.Plan, name)
		if err != nil {
			return err
		}
		t.Reason = reason.Marked.List().And(reason.TeardownPreview.List())
		t.DocumentsRevision = l.source.units(state).Documents.Revision
		t.Fallback = l.source.fallback(t.Unit)
		tasks = append(tasks, t)
	}
	l.ledger.previews = l.workers.RunAll(ctx, tasks)
	return ctx.Err()
}

// teardownNeedsApproval reports whether a teardown of this run was blocked until it is approved.
func (l *ledger) teardownNeedsApproval() bool {
	for _, r := range l.records {
		if r.destroys && r.result.NeededApproval != "" {
			return true
		}
	}
	return false
}
