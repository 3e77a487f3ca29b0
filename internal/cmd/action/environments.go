package action

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/notify"
)

// refreshesEnvironments reports whether a request is followed by an update of the comments "Environments". Deployments and drift checks
// are. A dry run is not, because its job may only read.
func (s *step) refreshesEnvironments(req Request) bool {
	if call, converges := req.Call.(*convergeCall); converges {
		return !call.Dry && s.postsOutcome(req)
	}
	return req.Operation == params.Verify && s.commentsEnabled(req) && req.Token != "" && !s.event.isPullRequest()
}

// maxRefreshes limits the repetitions of one job's update. The job that has moved a branch last makes its own.
const maxRefreshes = 3

// refreshEnvironments updates those comments. Another job may move a branch and write before this one does, so the update is repeated
// if a branch has moved during it. A failure is only a warning.
func (b *batch) refreshEnvironments(ctx context.Context, ops Operations, req Request) {
	refresh := b.notifier(req).NewRefresh()
	for round, outdated := 0, refresh != nil; outdated && round < maxRefreshes && ctx.Err() == nil; round++ {
		outdated = false
		err := askAfter(ctx, ops, req, func(e *engine.Engine) error {
			names, err := e.Checkout.EnvironmentNames()
			if err != nil {
				return err
			}
			tracker, err := e.Inspect.Track(ctx, names)
			if err != nil {
				return err
			}
			wrote, err := refresh.Update(ctx, tracker)
			if wrote && err == nil {
				outdated, err = tracker.Moved(ctx)
			}
			return err
		})
		if req.Operation == params.Verify && errors.Is(err, notify.ErrMayNotComment) { // a drift check needs only the right to read
			b.note(err.Error())
			return
		}
		b.warnOfComment(err, "some pull requests may not say where their changes are live")
	}
}
