package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/notify"
)

// On pull_request_target, issue_comment and workflow_run, the workflow runs on the base or default branch, whose plan would show
// no changes. The commit under review then comes from the payload or the forge.

// reviews reports whether a plan on this event is for a proposed change.
func (e Event) reviews() bool {
	switch e.Name {
	case "merge_group", "workflow_run":
		return true
	}
	return e.isPullRequest() || e.isPullRequestComment()
}

func (e Event) isPullRequestComment() bool { return e.Name == "issue_comment" && e.PullRequest != 0 }

// review returns the commit under review, or the zero value if it is the event's own. It fails if the commit is unknown.
func (e Event) review() (engine.Review, error) {
	switch {
	case e.Name == "pull_request_target" && e.Proposal.SHA == "":
		return engine.Review{}, errors.New("the event pull_request_target does not name the pull request's commit")
	case e.isPullRequestComment() && e.Proposal.SHA == "":
		return engine.Review{}, cmp.Or(e.lookupErr, errors.New("the pull request's head commit is unknown"))
	case e.Name == "pull_request_target", e.isPullRequestComment():
		return engine.Review{PullRequest: e.PullRequest, Head: e.Proposal.SHA, Merge: e.Proposal.Merge}, nil
	case e.Name == "workflow_run" && e.Run.HeadSHA == "":
		return engine.Review{}, errors.New("the event workflow_run does not name its run's commit")
	case e.Name == "workflow_run":
		return engine.Review{Head: e.Run.HeadSHA}, nil
	}
	return engine.Review{}, nil
}

// review chooses the commit that a plan reads, unless the input source-revision names one. If that is the event's own commit, it sets
// the request's source revision. Otherwise it returns the commit under review, which the Call resolves once the engine is open.
func (p *parser) review(op params.Operation, req *apply.Request) (u underReview) {
	u.Configured = p.event.reviews()
	if req.SourceRevision != "" {
		return u
	}
	var err error
	if u.Review, err = p.event.review(); err != nil && p.event.lookupErr != nil {
		// Fall back to the checkout. It is untrusted, so no driver runs.
		req.SourceRevision = "HEAD"
		p.warnings = append(p.warnings, fmt.Sprintf("the commit of pull request #%d is not known: %s; planning the checked-out commit instead",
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

// lookUpPullRequest asks the forge for the head of the pull request that a comment is on. The comment's event has only the
// number.
func (s *step) lookUpPullRequest(ctx context.Context) error {
	e := &s.event
	if !e.isPullRequestComment() || s.gh.GetInput("source-revision") != "" || s.gh.GetInput("operation") != string(params.Plan) {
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
	e.Closed = e.Closed || found.Closed
	e.Candidate.BaseRef = found.BaseRef
	return nil
}
