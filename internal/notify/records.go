package notify

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
)

// ReviewedPlans returns the review records in the plan comments of merged pull requests. It trusts the job's token, the
// token's user or App, and the given author. It makes no request until it is used.
func (n Notifier) ReviewedPlans(author string) planreview.PullRequests {
	n.Open = sync.OnceValues(n.Open)
	return &planComments{notifier: n, author: author, known: map[int]planreview.PullRequest{}}
}

// planComments reads review records from the plan comments of merged pull requests, and caches them by pull request.
type planComments struct {
	notifier Notifier
	author   string
	trusted  comments.Trusted // nil until the token's account is known
	known    map[int]planreview.PullRequest
}

// Merged implements planreview.PullRequests.
func (c *planComments) Merged(ctx context.Context, commit, branch string) (planreview.PullRequest, error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	repo, err := c.notifier.Open()
	if err != nil {
		return planreview.PullRequest{}, fmt.Errorf("%w: %w", planreview.ErrNoForge, err)
	}
	merge, err := repo.Merges.Find(ctx, commit, branch)
	if err != nil {
		return planreview.PullRequest{}, needsPermission(err, "pull-requests: read")
	}
	pull, cached := c.known[merge.Number]
	if merge.Number == 0 || cached {
		return pull, nil
	}
	pull, err = c.read(ctx, repo, merge)
	if err != nil {
		return pull, needsPermission(err, "pull-requests: read")
	}
	c.known[merge.Number] = pull
	return pull, nil
}

// read returns a merged pull request with its review record. If it has no valid record, its Problem gives the reason.
func (c *planComments) read(ctx context.Context, repo *forge.Repository, merge forge.Merge) (planreview.PullRequest, error) {
	pull := planreview.PullRequest{Number: merge.Number}
	if c.trusted == nil {
		account, err := repo.Account(ctx)
		if err != nil {
			return pull, err
		}
		c.trusted = comments.Trusted{c.author, account}
	}
	all, err := repo.Merges.Comments(ctx, merge)
	if errors.Is(err, forge.ErrSearchLimit) {
		pull.Problem = err
		return pull, nil
	} else if err != nil {
		return pull, err
	}
	packed, comment, problem := c.trusted.Record(merge, all, c.notifier.key())
	pull.Problem = problem
	if problem == nil {
		pull.Record, pull.Problem = changeset.Unpack(packed)
		pull.Verify = c.verifier(repo, comment)
	}
	return pull, nil
}

// verifier returns a function that checks a comment's edit history. It caches the history.
func (c *planComments) verifier(repo *forge.Repository, comment forge.Comment) func(context.Context) error {
	var editors []string
	var known bool
	return func(ctx context.Context) (err error) {
		if !known {
			if editors, err = repo.CommentEditors(ctx, comment); err != nil {
				return err
			}
			known = true
		}
		return c.trusted.CheckEditors(editors)
	}
}
