package action

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// unrepeatedFailures returns an error-level problem for a stale re-run whose earlier attempt has left Units failed. Reports link to that job,
// so users re-run it, and would take a green result for a successful retry. The job must not retry, because its commit is outdated.
func (s *step) unrepeatedFailures(ctx context.Context, ops Operations, req Request, run report.Run) []report.Problem {
	isStaleRerun := s.event.Attempt > 1 && run.Result == report.RunStale
	if !isStaleRerun || req.Operation != params.Converge { // after an apply or a promotion, a later step may retry
		return nil
	}
	var units []string
	err := askAfter(ctx, ops, req, func(e *engine.Engine) (err error) {
		units, err = e.UnfinishedByThisRun(ctx, run)
		return err
	})
	var problem *report.Explanation
	switch {
	case err != nil:
		problem = report.Explain("this re-run has deployed nothing, and could not check whether its failures remain").Quoting(err.Error())
	case len(units) > 0:
		problem = report.Explain("this re-run has not retried %s, because a newer commit is deployed", report.AllNames(units))
	default:
		return nil
	}
	return []report.Problem{problem.Advising("re-run the job of the newest commit, or start a manual run").Problem(report.Error)}
}
