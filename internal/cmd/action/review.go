package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/notify"
)

// The commit under review. On pull_request it is the one that the workflow runs on. On pull_request_target, issue_comment and
// workflow_run the workflow runs on the base or the default branch, so that a plan of that commit would say "unchanged" whatever
// is proposed; there it comes from the payload or the forge. Configuration is read from the same commit as documents.

// reviews tells whether a plan on this event is about something that is proposed, not about what the workflow checked out.
func (e Event) reviews() bool {
	return e.isPullRequest() || e.Name == "merge_group" || e.Name == "workflow_run" || e.Name == "issue_comment" && e.PullRequest != 0
}

// review is the commit that a plan is about where it is not the event's own; the zero value where it is. An error says why it
// is not known: then nothing else may be planned in its place.
func (e Event) review() (engine.Review, error) {
	switch {
	case e.Name == "pull_request_target" && e.Proposal.SHA == "":
		return engine.Review{}, errors.New("the event pull_request_target does not say at which commit its pull request is")
	case e.Name == "issue_comment" && e.PullRequest != 0 && e.Proposal.SHA == "":
		return engine.Review{}, cmp.Or(e.lookupErr, errors.New("the pull request's head commit is unknown"))
	case e.Name == "pull_request_target", e.Name == "issue_comment" && e.PullRequest != 0:
		return engine.Review{PullRequest: e.PullRequest, Head: e.Proposal.SHA, Merge: e.Proposal.Merge}, nil
	case e.Name == "workflow_run" && e.Run.HeadSHA == "":
		return engine.Review{}, errors.New("the event workflow_run does not say for which commit its run was")
	case e.Name == "workflow_run":
		return engine.Review{Head: e.Run.HeadSHA}, nil
	}
	return engine.Review{}, nil
}

// review has a request read from the commit under review, unless the step names a commit.
func (p *parser) review(op params.Operation, req *engine.ApplyRequest) (u underReview) {
	u.Configured = p.event.reviews()
	if req.SourceRevision != "" {
		return u
	}
	var err error
	if u.Review, err = p.event.review(); err != nil && p.event.lookupErr != nil {
		// A workflow that answers to comments has checked out what it wants a plan of. Nobody vouches for that, so no driver runs.
		req.SourceRevision = "HEAD"
		p.warnings = append(p.warnings, fmt.Sprintf("the commit of pull request #%d is not known: %s; this plan is of the commit that is checked out, whatever that is",
			p.event.PullRequest, err))
		return u
	}
	if err != nil {
		p.fail("operation", fmt.Sprintf("is %s, and the commit under review is not known: %s", op, err),
			"check that commit out and set source-revision to HEAD")
	}
	if u.Review.Head == "" {
		req.SourceRevision = p.event.SHA
	}
	return u
}

// lookUpPullRequest completes a comment event, which names a pull request but not its commit.
func (s *step) lookUpPullRequest(ctx context.Context) error {
	e := &s.event
	if e.Name != "issue_comment" || e.PullRequest == 0 || s.gh.GetInput("source-revision") != "" ||
		s.gh.GetInput("operation") != string(params.Plan) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, notify.Timeout)
	defer cancel()
	f, err := s.openForge()
	if err != nil {
		return err
	}
	found, err := f.PullRequest(ctx, e.PullRequest)
	if err != nil {
		return err
	}
	e.Proposal = Proposal{Head: found.HeadRepository, Base: found.BaseRepository, Ref: found.HeadRef, SHA: found.HeadSHA,
		Merge: found.Merge, Merged: found.Merged}
	e.Closed, e.HeadSHA = e.Closed || found.Closed, found.HeadSHA
	return nil
}
