package notify

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// PostCancellation says on the pull request whose merge started a deployment that the job was cancelled, so that its plans no longer ask for
// the merge. ctx has ended, and the runner leaves no time for an outcome. The plans are only folded, and the next deployment reports on them.
func (n Notifier) PostCancellation(ctx context.Context, deployed Deployment) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), afterCancel)
	defer cancel()
	repo, err := n.Open()
	if err != nil {
		return nil //nolint:nilerr // the token belongs to another forge
	}
	d := &delivery{notifier: n, forge: repo, deployed: deployed}
	pull, err := d.startingPull(ctx)
	if pull.Number == 0 {
		return err
	}
	thread := d.thread(pull.Number)
	status, err := thread.ReadStatus(ctx, n.key())
	if err != nil || status.HasOutcome {
		return err
	}
	if status.Key != "" && !markdown.Settled(status.Line) {
		account, err := repo.Account(ctx)
		if err != nil {
			return err
		}
		if err := thread.FoldPlan(ctx, n.key(), account, markdown.CancelledNotice(n.Environment, n.page(0)), markdown.WithoutNextSteps); err != nil {
			return err
		}
	}
	d.threads = []*comments.Thread{thread}
	return d.foldOtherPlans(ctx)
}
