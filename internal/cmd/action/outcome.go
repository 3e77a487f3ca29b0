package action

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// postsOutcome reports whether the request's outcome is added to the pull requests that it deploys.
func (s *step) postsOutcome(req Request) bool {
	if req.Operation != params.Converge || !s.commentsEnabled(req) || req.Token == "" {
		return false
	}
	return !s.event.isPullRequest() || s.event.Proposal.Merged
}

// postOutcomeOrDrift reports a deployment or drift on the forge. A failure is only a warning, because the job summary has the same report.
func (b *batch) postOutcomeOrDrift(ctx context.Context, req Request, done Result) {
	switch {
	case ctx.Err() != nil && b.postsOutcome(req):
		if err := b.notifier(req).PostCancellation(ctx, b.deploymentOf(done)); err != nil {
			b.note("the pull request does not say that the deployment was cancelled: " + err.Error())
		}
	case ctx.Err() != nil:
	case b.postsOutcome(req) && hasOutcome(done.Run):
		b.postOutcome(ctx, req, done)
	case req.DriftIssue && b.hasForge():
		b.updateDriftIssue(ctx, req, done)
	}
}

// postOutcome adds the outcome of a converge to the merged pull requests that it deployed.
func (b *batch) postOutcome(ctx context.Context, req Request, done Result) {
	var err error
	b.tally.commentURL, err = b.notifier(req).PostOutcome(ctx, b.deploymentOf(done))
	b.warnOfComment(err, "cannot add the outcome to its pull request")
}

// deploymentOf describes the step's converge for the comments of pull requests.
func (b *batch) deploymentOf(done Result) notify.Deployment {
	e := b.event
	branch, isBranch := strings.CutPrefix(e.Ref, "refs/heads/")
	d := notify.Deployment{Run: done.Run, Commit: e.SHA, Branch: branch, Pushed: e.Name == "push" && isBranch, Recent: done.Commits,
		Reverted: done.Reverted, Edited: done.Edited}
	if e.Closed && e.Proposal.Merged {
		d.Merged = forge.Merge{Number: e.PullRequest, Head: e.Proposal.SHA}
	}
	return d
}

// updateDriftIssue writes the result of a drift check, and of the repair before it, to the environment's drift issue.
func (b *batch) updateDriftIssue(ctx context.Context, req Request, done Result) {
	call, _ := req.Call.(*verifyCall)
	selectsUnits := call != nil && len(call.Request.Units) > 0
	repairedPartition := b.repair.Drift != nil && b.gh.GetInput("partition") != ""
	check := notify.DriftCheck{Run: done.Run, Partial: selectsUnits || repairedPartition}
	check.Run.Problems = slices.DeleteFunc(slices.Clone(done.Run.Problems), func(p report.Problem) bool { return slices.Contains(done.Forbidden, p) })
	if len(b.repair.Repaired) > 0 {
		check.Repaired = slices.DeleteFunc(slices.Clone(b.repair.Run.Units), func(u report.UnitResult) bool { return !u.Is(report.Applied) })
	}
	b.warnOf(b.notifier(req).UpdateDriftIssue(ctx, check), "the drift issue of "+req.Environment+" is not up to date")
}

// hasOutcome reports whether a converge changed something or left work undone.
func hasOutcome(run report.Run) bool {
	return changedAnything(run) || (run.Result != report.RunClean && run.Result != report.RunUnchanged)
}

// maxDelivered limits the search for pull requests that one run delivered, in commits per branch.
const maxDelivered = 30

// listCommits sets r.Commits to the recent commits that the run may have deployed. One run can deploy several merges, and postOutcome
// uses the commits to find their pull requests. A failure is only a warning, because the deployment is done.
func (r *Result) listCommits(ctx context.Context, e *engine.Engine) {
	list := func(revision string) []string {
		delivered := hasOutcome(r.Run) && r.Run.Result != report.RunStale
		if revision == "" || !delivered || ctx.Err() != nil {
			return nil
		}
		commits, err := e.Checkout.FirstParents(ctx, revision, maxDelivered)
		if err != nil {
			r.Run.Problems = append(r.Run.Problems,
				report.Explain("some pull requests of this deployment could not be found").Quoting(err.Error()).Problem(report.Warning))
		}
		return commits
	}
	r.Commits.Source = list(r.Run.SourceRevision)
	if r.Gated {
		r.Commits.Desired = list(r.Run.DesiredBefore)
	}
}

// revertsIn returns the function for Result.Reverted. Few runs need it, so it opens the engine again.
func revertsIn(ctx context.Context, ops Operations, req Request, recent notify.RecentCommits) func() ([]string, error) {
	return sync.OnceValues(func() (reverted []string, err error) {
		err = askAfter(ctx, ops, req, func(e *engine.Engine) (err error) {
			reverted, err = e.Checkout.Reverted(ctx, recent.Source, recent.Desired)
			return err
		})
		return reverted, err
	})
}

// editsOfPush returns the function for Result.Edited. Few runs need it, so it opens the engine again.
func (s *step) editsOfPush(ctx context.Context, ops Operations, req Request) func() []string {
	return func() (edited []string) {
		call, converges := req.Call.(*convergeCall)
		if !converges || s.event.Before == "" || s.event.Forced {
			return nil
		}
		documents := call.Request.ApplyRequest
		if documents.SourceRevision != s.event.SHA {
			return nil
		}
		err := askAfter(ctx, ops, req, func(e *engine.Engine) (err error) {
			edited, err = e.EditedSince(ctx, documents, s.event.Before)
			return err
		})
		if err != nil {
			s.note("the outcome is that of the whole run, because the edits of the push are unknown: " + err.Error())
		}
		return edited
	}
}

// askAfter opens the engine of a finished request for a question.
func askAfter(ctx context.Context, ops Operations, req Request, question func(*engine.Engine) error) error {
	req.Queued, req.EventCommit = QueuedRun{}, EventCommit{}
	req.Review.Approvals = nil // the deployment has used them
	req.Call = readCall{ask: question}
	_, err := ops.Run(ctx, req, report.Serial())
	return err
}

// isSelective reports whether a plan or converge covers only the Units that it names.
func isSelective(call Call) bool {
	switch c := call.(type) {
	case *planCall:
		return len(c.Units)+len(c.Stacks) > 0
	case *convergeCall:
		return len(c.Request.Units)+len(c.Request.Stacks) > 0
	}
	return false
}
