package notify

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
)

// ReviewedPlans returns the review records in the plan comments of merged pull requests. It trusts the job's token, the
// token's user and the given author. It makes no request until it is used.
func (n Notifier) ReviewedPlans(author string) review.PullRequests {
	return &planComments{notifier: n, authors: []string{author}, known: map[int]review.PullRequest{}}
}

type planComments struct {
	notifier Notifier
	authors  []string
	forge    *forge.Repository
	known    map[int]review.PullRequest
}

// Merged implements review.PullRequests.
func (c *planComments) Merged(ctx context.Context, commit, branch string) (pull review.PullRequest, err error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	if err = c.connect(ctx); err == nil {
		pull.Number, err = c.forge.MergedPullRequest(ctx, commit, branch)
	}
	if err == nil && pull.Number != 0 {
		pull, err = c.read(ctx, pull.Number)
	}
	return pull, needsPermission(err, "pull-requests: read")
}

func (c *planComments) connect(ctx context.Context) error {
	if c.forge != nil {
		return nil
	}
	f, err := c.notifier.Open()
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
	switch packed, err := thread.Record(ctx, c.forge, c.notifier.key(), merged.HeadSHA, c.authors...); {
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
