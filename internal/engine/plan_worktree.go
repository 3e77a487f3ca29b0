package engine

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// PlanWorktree plans the working tree, including uncommitted edits, as if it were committed.
func (e *Engine) PlanWorktree(ctx context.Context, r PlanRequest) (Outcome, error) {
	commit, err := e.store.CommitWorktree(ctx)
	if err != nil {
		return Outcome{}, err
	}
	r.SourceRevision = commit.Revision()
	e.emit(report.Notef("LOCAL", "planning the working tree, shown as revision %s", report.Abbreviate(r.SourceRevision)))
	return e.Plan(ctx, r)
}
