package action

import (
	"context"
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// commentOutcome tells on the pull request that was merged what became of its plan: the comment with the plan says it from then on. The
// pull request is the event's own, or the one that a push came from.
// It returns the comment's address. A token that may not do that is no fault: a workflow on push needs no such permission.
func (s *step) commentOutcome(ctx context.Context, p Process, req Request, run report.Run, event Event) string {
	branch, isBranch := strings.CutPrefix(event.Ref, "refs/heads/")
	pushed, merged := event.Name == "push" && isBranch, event.Closed && event.Proposal.Merged
	if req.Operation != Converge || !pushed && !merged || event.Repository == "" || req.CommentMode == commentOff ||
		p.Forge == nil || ctx.Err() != nil || !tellsSomething(run) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, forgeTimeout)
	defer cancel()
	f, err := p.Forge(event.APIURL, event.Repository, req.Token.Reveal())
	if err != nil {
		return ""
	}
	number := event.PullRequest
	if pushed {
		number, err = f.MergedPullRequest(ctx, event.SHA, branch)
	}
	if err != nil || number == 0 {
		return ""
	}
	thread := comments.Thread{Forge: f, Number: number, Recreate: req.CommentMode == commentRecreate, Pause: s.pause}
	address, err := thread.Put(ctx, comments.Text{
		Key: commentKey(p, req), By: comments.Run{SHA: event.SHA, ID: event.RunID, Attempt: event.Attempt},
		Line: report.OutcomeHeadline(run),
		Body: func(limit int) string {
			return report.OutcomePage(run, report.CommentOptions{ServerURL: event.ServerURL, Repository: event.Repository,
				FullText: event.runURL(), Limit: limit})
		},
	})
	var outdated *comments.OutdatedError
	if err != nil && !errors.As(err, &outdated) && !errors.Is(err, forge.ErrForbidden) && !errors.Is(err, forge.ErrNotFound) {
		s.warn("what became of the plan is not on its pull request: " + err.Error())
	}
	return address
}

// tellsSomething tells whether a converge did something, or could not.
func tellsSomething(run report.Run) bool {
	return moved(run) || run.Result != report.RunClean && run.Result != report.RunUnchanged
}
