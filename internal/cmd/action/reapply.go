package action

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// warnOfWorkLeft adds a warning to a successful reapply if other Units still have work. They may read its new outputs, or belong to a
// merge whose queued job the manual run has cancelled. Deploying them could repeat a failed release, so that takes another run.
func warnOfWorkLeft(ctx context.Context, e *engine.Engine, r converge.Request, run *report.Run) {
	if run.Result != report.RunClean || ctx.Err() != nil {
		return
	}
	units, err := e.WorkLeft(ctx, r, *run)
	switch {
	case err != nil:
		run.Problems = append(run.Problems, report.Explain("the other Units could not be checked for work").Quoting(err.Error()).Problem(report.Warning))
	case len(units) > 0:
		run.LeavesWork = true
		run.Problems = append(run.Problems, report.Explain("this run leaves the work of %s undeployed", report.Names(units)).
			Advising("to deploy it, start a manual run that names no Units").Problem(report.Warning))
	}
}
