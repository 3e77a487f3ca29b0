package planreview

import (
	"context"
	"errors"
)

var errTrial = errors.New("it was planned in a trial, when its merge deployed nothing with gitopsctr")

// WithoutTrials returns PullRequests in which the plan of a trial is no review. Its readers expected another program to deploy the merge,
// so they had no reason to refuse the changes that a wrong Unit would make.
func WithoutTrials(all PullRequests) PullRequests { return withoutTrials{all} }

type withoutTrials struct{ all PullRequests }

// Merged implements PullRequests.
func (w withoutTrials) Merged(ctx context.Context, commit, branch string) (PullRequest, error) {
	pull, err := w.all.Merged(ctx, commit, branch)
	if pull.Record != nil && pull.Record.Trial {
		pull.Verify = func(context.Context) error { return errTrial }
	}
	return pull, err
}
