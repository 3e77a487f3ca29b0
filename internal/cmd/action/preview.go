package action

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// listEndpoints sets r.Endpoints to the URLs that a converge deployed, if the request asks for them. A failure is only a warning,
// because the deployment is done.
func (r *Result) listEndpoints(ctx context.Context, e *engine.Engine, req Request) {
	call, converged := req.Call.(*convergeCall)
	requested := converged && req.ListEndpoints
	if !requested || len(r.Run.Units) == 0 || ctx.Err() != nil {
		return
	}
	var err error
	if r.Endpoints, err = e.Inspect.Endpoints(ctx, call.Request.Target, call.Request.Partition, r.Run.Units); err != nil {
		r.Run.Problems = append(r.Run.Problems, report.Explain("the preview's URLs could not be listed").Quoting(err.Error()).Problem(report.Warning))
	}
}

// postPreview reports a converge on the pull request that started it.
func (b *batch) postPreview(ctx context.Context, req Request, done Result) {
	call, converged := req.Call.(*convergeCall)
	canComment := b.event.PullRequest != 0 && b.commentsEnabled(req) && req.Token != ""
	if !converged || !canComment || ctx.Err() != nil {
		return
	}
	b.warnOfComment(b.notifier(req).PostPreview(ctx, notify.Preview{PullRequest: b.event.PullRequest, Head: b.event.Proposal.SHA,
		Partition: call.Request.Partition, Run: done.Run, Endpoints: done.Endpoints}), "cannot post the preview's URLs")
}
