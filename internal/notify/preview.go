package notify

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A Preview is a converge that a pull request's own workflow ran.
type Preview struct {
	PullRequest     int
	Head, Partition string
	Run             report.Run
	Endpoints       []report.Endpoint
}

// PostPreview creates or updates the comment that lists a preview's URLs. Without URLs it only updates an existing comment, so
// that a teardown leaves no dead links. The comment is separate from the plan comment, because an outcome there means that the
// merge was deployed.
func (n Notifier) PostPreview(ctx context.Context, p Preview) error {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	repo, err := n.Open()
	if err != nil {
		return nil //nolint:nilerr // the token belongs to another forge
	}
	thread := &comments.Thread{Forge: repo, Number: p.PullRequest, Pause: n.Pause}
	key := n.key() + " preview " + p.Partition
	if len(p.Endpoints) == 0 {
		status, err := thread.ReadStatus(ctx, key)
		if denied(err) {
			return nil
		}
		if status.Key == "" {
			return err
		}
	}
	_, err = thread.Put(ctx, comments.Text{Key: key, By: n.runAt(p.Head), Line: markdown.PreviewHeadline(p.Run),
		Body: func(limit int) string {
			page := n.page(limit)
			page.Head = p.Head
			page.Endpoints = p.Endpoints
			return markdown.Preview(p.Run, page)
		}})
	if denied(err) {
		return mayNotComment(err)
	}
	if errors.As(err, new(*comments.OutdatedError)) {
		return nil
	}
	return err
}
