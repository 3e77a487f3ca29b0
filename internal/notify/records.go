package notify

import (
	"context"
	"errors"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
)

// ReviewedPlans returns the review records in the plan comments of merged pull requests. It trusts the job's token, the
// token's user or App, and the given author. It makes no request until it is used.
func (n Notifier) ReviewedPlans(author string) review.PullRequests {
	n.Open = sync.OnceValues(n.Open)
	return &planComments{notifier: n, author: author, known: map[int]review.PullRequest{}}
}

type planComments struct {
	notifier Notifier
	author   string
	trusted  comments.Trusted // nil until the token's account is known
	known    map[int]review.PullRequest
}

// Merged implements review.PullRequests.
func (c *planComments) Merged(ctx context.Context, commit, branch string) (review.PullRequest, error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	f, err := c.notifier.Open()
	if err != nil {
		return review.PullRequest{}, err
	}
	merge, err := f.Merges.Find(ctx, commit, branch)
	pull, cached := c.known[merge.Number]
	if merge.Number != 0 && !cached {
		if pull, err = c.read(ctx, f, merge); err == nil {
			c.known[merge.Number] = pull
		}
	}
	return pull, needsPermission(err, "pull-requests: read")
}

func (c *planComments) read(ctx context.Context, f *forge.Repository, merge forge.Merge) (review.PullRequest, error) {
	pull := review.PullRequest{Number: merge.Number}
	if c.trusted == nil {
		account, err := f.Account(ctx)
		if err != nil {
			return pull, err
		}
		c.trusted = comments.Trusted{c.author, account}
	}
	all, err := f.Merges.Comments(ctx, merge)
	if errors.Is(err, forge.ErrSearchLimit) {
		pull.Problem = err
		return pull, nil
	} else if err != nil {
		return pull, err
	}
	packed, comment, problem := c.trusted.Record(merge, all, c.notifier.key())
	if pull.Problem = problem; problem == nil {
		pull.Record, pull.Problem = changeset.Unpack(packed)
		pull.Verify = c.verifier(f, comment)
	}
	return pull, nil
}

// verifier returns a function that checks a comment's edit history. It caches the history.
func (c *planComments) verifier(f *forge.Repository, comment forge.Comment) func(context.Context) error {
	var editors []string
	var known bool
	return func(ctx context.Context) (err error) {
		if !known {
			if editors, err = f.CommentEditors(ctx, comment); err != nil {
				return err
			}
			known = true
		}
		return c.trusted.CheckEditors(editors)
	}
}
