package converge

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// previewWaitingTeardowns plans the teardowns that wait for one which needs an approval. The run then reports the codes of all of
// them, and not one level of dependencies at a time. A plan that fails leaves its Unit waiting without a code.
func (l *loop) previewWaitingTeardowns(ctx context.Context) error {
	if !l.ledger.teardownNeedsApproval() {
		return nil
	}
	state := l.view.State
	waiting := slices.DeleteFunc(completable(state, pendingDeletions(l.source.units(state))), func(name string) bool {
		return l.ledger.tried(name) || !l.svc.Inspect.TearsDown(state.Unit(name))
	})
	var tasks []runner.Task
	for _, name := range waiting {
		t, err := l.svc.Drivers.Runner.NewTask(ctx, l.view, report.Plan, name)
		if err != nil {
			return err
		}
		t.Reason, t.Fallback = "marked for deletion; previewing its teardown", l.source.fallback(t.Unit)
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
