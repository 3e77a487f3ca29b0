package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// openForge opens the job's repository on the forge, once.
func (s *step) openForge() (*forge.Repository, error) {
	if !s.hasForge() {
		return nil, errors.New("there is no forge to ask: GITHUB_REPOSITORY is not set")
	}
	var err error
	if s.forge == nil {
		s.forge, err = s.process.Forge(s.event.APIURL, s.event.Repository, s.gh.GetInput("github-token"))
	}
	return s.forge, err
}

func (s *step) hasForge() bool { return s.process.Forge != nil && s.event.Repository != "" }

func (s *step) notifier(req Request) notify.Notifier {
	directory, err := filepath.Rel(s.process.Dir, req.Directory)
	if err != nil {
		directory = req.Directory
	}
	return notify.Notifier{
		Open: s.openForge, ServerURL: s.event.ServerURL, APIURL: s.event.APIURL, Repository: s.event.Repository,
		Environment: req.Environment, Directory: filepath.ToSlash(directory), RunID: s.event.RunID, Attempt: s.event.Attempt,
		Recreate: req.CommentMode == "recreate", OnlyChanges: req.CommentMode == "changes", Pause: s.process.Pause, Log: s.note,
	}
}

// beginComment starts the comment of a plan, or returns nil if it gets none.
func (s *step) beginComment(ctx context.Context, req Request) *notify.PlanComment {
	e := s.event
	if req.Operation != params.Plan || e.PullRequest == 0 || !s.commentsEnabled(req) {
		return nil
	}
	comment, err := s.notifier(req).BeginPlan(ctx, notify.PullRequest{Number: e.PullRequest, Head: e.HeadSHA,
		Base: cmp.Or(e.MergeBase, e.Candidate.Base), BaseRef: e.Candidate.BaseRef})
	s.warnOf(err, fmt.Sprintf("the plan is not on pull request #%d", e.PullRequest))
	return comment
}

// commentsEnabled reports whether the request allows comments and the job has a forge to post them on.
func (s *step) commentsEnabled(req Request) bool { return req.CommentMode != "off" && s.hasForge() }

// postsOutcome reports whether the request's outcome is added to the pull requests that it deploys.
func (s *step) postsOutcome(req Request) bool {
	if req.Operation != params.Converge || !s.commentsEnabled(req) || req.Token == "" {
		return false
	}
	return !s.event.isPullRequest() || s.event.Proposal.Merged
}

// needsRecordInComment reports whether the deployment after the merge will look for this plan's review record in a comment.
func (s *step) needsRecordInComment(req Request, done Result) bool {
	hasRecord := done.Record != nil && len(done.Record.Units) > 0
	if !done.RecordRequired || !hasRecord || req.PlanOut != "" {
		return false
	}
	return s.event.hasOpenPullRequest() && s.hasForge() && !s.event.Origin().Fork
}

// postPlan finishes the plan's comment, which may be nil. It returns an error only if the deployment after the merge needs the
// plan's review record and that could not be stored.
func (s *step) postPlan(ctx context.Context, req Request, comment *notify.PlanComment, done Result) (err error) {
	e := s.event
	needed := s.needsRecordInComment(req, done)
	const unreviewed = "the plan was not stored, so it will not count as reviewed"
	switch {
	case comment != nil:
		s.tally.commentURL, err = comment.Finish(ctx, done.Run)
	case needed && req.CommentMode == "off": // another step may post it
		s.warnOf(errors.New("comment-mode is off and plan-out is not set"), unreviewed)
	case needed:
		_, err = s.openForge()
	}
	switch {
	case err != nil && needed:
		return fmt.Errorf("%s: %w; run the job again before merging, or approve the changes afterwards", unreviewed, err)
	case errors.Is(err, notify.ErrMayNotComment):
		s.note(err.Error())
	default:
		s.warnOf(err, fmt.Sprintf("the plan is not on pull request #%d", e.PullRequest))
	}
	return nil
}

// postOutcomeOrDrift reports a deployment or drift on the forge. A failure is only a warning, because the job summary has the same report.
func (s *step) postOutcomeOrDrift(ctx context.Context, req Request, done Result) {
	var err error
	switch e := s.event; {
	case ctx.Err() != nil:
	case s.postsOutcome(req) && hasOutcome(done.Run):
		branch, isBranch := strings.CutPrefix(e.Ref, "refs/heads/")
		d := notify.Deployment{Run: done.Run, Commit: e.SHA, Branch: branch, Pushed: e.Name == "push" && isBranch, Recent: done.Commits}
		if e.Closed && e.Proposal.Merged {
			d.Merged = e.PullRequest
		}
		s.tally.commentURL, err = s.notifier(req).PostOutcome(ctx, d)
		s.warnOf(err, "cannot add the outcome to its pull request")
	case req.DriftIssue && s.hasForge():
		call, _ := req.Call.(*engineCall[reconcile.VerifyRequest])
		selectsUnits := call != nil && len(call.Request.Units) > 0
		repairedPartition := s.repair.Drift != nil && s.gh.GetInput("partition") != ""
		check := notify.DriftCheck{Run: done.Run, Workspace: s.gh.Getenv("GITHUB_WORKSPACE"), Partial: selectsUnits || repairedPartition}
		if len(s.repair.Repaired) > 0 {
			check.Repaired = slices.DeleteFunc(slices.Clone(s.repair.Run.Units), func(u report.UnitResult) bool { return u.Outcome != report.Applied })
		}
		s.warnOf(s.notifier(req).UpdateDriftIssue(ctx, check), "the drift issue of "+req.Environment+" is not up to date")
	}
}

// hasOutcome reports whether a converge changed something or left work undone.
func hasOutcome(run report.Run) bool {
	return changedAnything(run) || (run.Result != report.RunClean && run.Result != report.RunUnchanged)
}

// maxDelivered limits the search for pull requests that one run delivered, in commits per branch.
const maxDelivered = 30

// listCommits sets r.Commits to the recent commits that the run may have deployed. A failure is only a warning, because the
// deployment is done.
func (r *Result) listCommits(ctx context.Context, e *engine.Engine) {
	list := func(revision string) []string {
		delivered := hasOutcome(r.Run) && r.Run.Result != report.RunStale
		if revision == "" || !delivered || ctx.Err() != nil {
			return nil
		}
		commits, err := e.Checkout.FirstParents(ctx, revision, maxDelivered)
		if err != nil {
			r.Run.Problems = append(r.Run.Problems, report.Problem{Severity: report.Warning,
				Message: "cannot find all pull requests of this deployment: " + err.Error()})
		}
		return commits
	}
	r.Commits.Source = list(r.Run.SourceRevision)
	if r.Gated {
		r.Commits.Desired = list(r.Run.DesiredBefore)
	}
}
