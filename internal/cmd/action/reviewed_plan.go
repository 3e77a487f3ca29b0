package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// deployedBranch is the branch whose pull requests the event delivers.
func (e Event) deployedBranch() string {
	if branch, ok := strings.CutPrefix(e.Ref, "refs/heads/"); ok {
		return branch
	}
	return cmp.Or(e.Candidate.BaseRef, e.DefaultBranch)
}

// planComments implements review.PullRequests with the records in plan comments. It asks nothing until it is used.
type planComments struct {
	open    func() (Forge, error)
	key     string
	authors []string
	forge   Forge
	known   map[int]review.PullRequest
}

// reviewedPlans returns the source of a request's reviewed plans, or nil.
func reviewedPlans(p Process, req Request, event Event) review.PullRequests {
	if req.Review.Mode == review.Off || p.Forge == nil {
		return nil
	}
	return &planComments{key: commentKey(p, req), authors: []string{req.PlanAuthor}, known: map[int]review.PullRequest{},
		open: func() (Forge, error) { return p.Forge(event.APIURL, event.Repository, req.Token.Reveal()) }}
}

// Merged implements review.PullRequests.
func (c *planComments) Merged(ctx context.Context, commit, branch string) (pull review.PullRequest, err error) {
	ctx, cancel := context.WithTimeout(ctx, forgeTimeout)
	defer cancel()
	if err = c.connect(ctx); err == nil {
		pull.Number, err = c.forge.MergedPullRequest(ctx, commit, branch)
	}
	if err == nil && pull.Number != 0 {
		pull, err = c.read(ctx, pull.Number)
	}
	if errors.Is(err, forge.ErrForbidden) {
		err = fmt.Errorf("%w; give the job pull-requests: read", err)
	}
	return pull, err
}

func (c *planComments) connect(ctx context.Context) error {
	if c.forge != nil {
		return nil
	}
	f, err := c.open()
	if err != nil {
		return err
	}
	login, err := f.Login(ctx)
	if err == nil {
		c.forge, c.authors = f, append(c.authors, login)
	}
	return err
}

func (c *planComments) read(ctx context.Context, number int) (review.PullRequest, error) {
	if pull, ok := c.known[number]; ok {
		return pull, nil
	}
	pull := review.PullRequest{Number: number}
	merged, err := c.forge.PullRequest(ctx, number)
	if err != nil {
		return pull, err
	}
	thread := comments.Thread{Forge: c.forge, Number: number}
	switch packed, err := thread.Record(ctx, c.forge, c.key, merged.HeadSHA, c.authors...); {
	case errors.Is(err, comments.ErrNoRecord):
		pull.Problem = err
	case err != nil:
		return pull, err
	default:
		pull.Record, pull.Problem = changeset.Unpack(packed)
	}
	c.known[number] = pull
	return pull, nil
}

// keepRecord stores the record of a plan in the file of plan-out, and prepares it for the comment, which may be nil.
func keepRecord(p Process, req Request, c *comment, done *Result) error {
	if req.PlanOut != "" {
		if err := review.WriteFile(req.Directory, req.PlanOut, p.Dir, req.Environment, done.Record); err != nil {
			return err
		}
	}
	if c == nil || done.Record == nil {
		return nil
	}
	packed, omitted, err := done.Record.Pack(comments.RecordLimit)
	if c.record = packed; len(omitted) > 0 {
		done.Run.Problems = append(done.Run.Problems, report.Problem{Severity: report.Warning,
			Message: "the plans of " + wording.Some(omitted, 10) + " are too large for a comment and will not count as reviewed",
			Fix:     "split the change, or approve them after the merge"})
	}
	return err
}

// checkUnmerged refuses to post a record after the merge: nobody reviewed it, and it would replace the one that was reviewed.
func (c *comment) checkUnmerged(ctx context.Context) error {
	if c.record == "" {
		return nil
	}
	pull, err := c.forge.PullRequest(ctx, c.thread.Number)
	if err == nil && pull.Merged {
		err = errors.New("it was merged before this plan finished")
	}
	return err
}
