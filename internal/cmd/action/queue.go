package action

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A QueuedRun identifies a run that deploys a commit of a branch. It is the zero value for all other runs.
//
// A concurrency group holds only one waiting job, and a job that joins it cancels the one that waited. A re-run or a late run of an old
// commit can thus cancel the deployment of a newer one. The Action cannot prevent that, so it warns.
type QueuedRun struct {
	Branch, Commit string
	Rerun          bool
}

func (e Event) queuedRun(op params.Operation) QueuedRun {
	branch, ok := strings.CutPrefix(e.Ref, "refs/heads/")
	if !ok || !appliesDocuments(op) {
		return QueuedRun{}
	}
	return QueuedRun{Branch: branch, Commit: e.SHA, Rerun: e.Attempt > 1}
}

// warnings returns a warning if this is a re-run or a stale run and the branch has another head, whose job this run may have
// cancelled.
func (q QueuedRun) warnings(ctx context.Context, e *engine.Engine, run report.Run) []report.Problem {
	late := q.Rerun || run.Result == report.RunStale
	if q.Commit == "" || !late || ctx.Err() != nil {
		return nil
	}
	head, exists, err := e.Checkout.RemoteHead(ctx, q.Branch)
	switch {
	case err != nil:
		return []report.Problem{report.Explain("`%s` could not be checked for newer commits", q.Branch).Quoting(err.Error()).Problem(report.Warning)}
	case !exists || head == q.Commit:
		return nil
	}
	return []report.Problem{report.Explain("this run is for commit `%s`, but `%s` is now at `%s`, whose queued job it may have cancelled",
		report.Abbreviate(q.Commit), q.Branch, report.Abbreviate(head)).
		Advising("if the run of that commit was cancelled, re-run it").Problem(report.Warning)}
}
