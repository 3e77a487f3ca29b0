package engine

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// PlanWorktree plans the working tree, including uncommitted edits, as if it were committed.
func (e *Engine) PlanWorktree(ctx context.Context, r plan.Request) (operation.Outcome, error) {
	commit, err := e.store.CommitWorktree(ctx)
	if err != nil {
		return operation.Outcome{}, err
	}
	r.SourceRevision, r.Worktree = commit.Revision(), true
	e.log.emit(report.Notef("LOCAL", "planning the working tree, shown as revision %s", report.Abbreviate(r.SourceRevision)))
	return e.Plan(ctx, r)
}
