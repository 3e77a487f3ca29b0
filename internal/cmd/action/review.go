package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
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
		return engine.Review{}, cmp.Or(e.unasked, errors.New("the pull request's head commit is unknown"))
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
	if u.Review, err = p.event.review(); err != nil && p.event.unasked != nil {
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

// ask completes an event that names a pull request and not its commit, by asking the forge.
func (s *step) ask(ctx context.Context, p Process, event Event) Event {
	if event.Name != "issue_comment" || event.PullRequest == 0 || s.gh.GetInput("source-revision") != "" ||
		params.Operation(s.gh.GetInput("operation")) != params.Plan {
		return event
	}
	if p.Forge == nil || event.Repository == "" {
		event.unasked = errors.New("there is no forge to ask: GITHUB_REPOSITORY is not set")
		return event
	}
	ctx, cancel := context.WithTimeout(ctx, forgeTimeout)
	defer cancel()
	f, err := p.Forge(event.APIURL, event.Repository, s.gh.GetInput("github-token"))
	if err != nil {
		event.unasked = err
		return event
	}
	found, err := f.PullRequest(ctx, event.PullRequest)
	if err != nil {
		event.unasked = err
		return event
	}
	event.Proposal = Proposal{
		Head: found.HeadRepository, Base: found.BaseRepository, Ref: found.HeadRef, SHA: found.HeadSHA,
		Merge: found.Merge, Merged: found.Merged,
	}
	event.Closed = event.Closed || found.Closed
	event.HeadSHA = event.Proposal.SHA
	return event
}
