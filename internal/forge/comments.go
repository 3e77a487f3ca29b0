package forge

import (
	"context"
	"fmt"
	"net/url"

	"github.com/google/go-github/v88/github"
)

// A Comment is one comment of a pull request or an issue.
type Comment struct {
	ID        int64
	Body, URL string
	// NodeID identifies the comment in GitHub's GraphQL API. It is "" on other forges.
	NodeID string
	// Author is the author's login. Bot reports a bot account.
	Author string
	Bot    bool
}

// Comments lists all comments of a pull request or an issue, oldest first.
func (r *Repository) Comments(ctx context.Context, number int) ([]Comment, error) {
	var out []Comment
	err := list(ctx, r, fmt.Sprintf("list the comments of #%d", number), fmt.Sprintf("issues/%d/comments", number), url.Values{},
		(*github.IssueComment).GetID, func(c *github.IssueComment) bool {
			out = append(out, commentOf(c))
			return true
		})
	return out, err
}

// CreateComment adds a comment. After a server error, it may still have been created.
func (r *Repository) CreateComment(ctx context.Context, number int, body string) (Comment, error) {
	var c *github.IssueComment
	err := r.do(ctx, fmt.Sprintf("comment on #%d", number), once, func() (resp *github.Response, err error) {
		c, resp, err = r.client.Issues.CreateComment(ctx, r.owner, r.name, number, &github.IssueComment{Body: &body})
		return resp, err
	})
	if err != nil {
		return Comment{}, err
	}
	return commentOf(c), nil
}

// UpdateComment replaces the text of a comment.
func (r *Repository) UpdateComment(ctx context.Context, id int64, body string) (Comment, error) {
	var c *github.IssueComment
	err := r.do(ctx, "update the comment", retryable, func() (resp *github.Response, err error) {
		c, resp, err = r.client.Issues.EditComment(ctx, r.owner, r.name, id, &github.IssueComment{Body: &body})
		return resp, err
	})
	if err != nil {
		return Comment{}, err
	}
	return commentOf(c), nil
}

// DeleteComment removes a comment.
func (r *Repository) DeleteComment(ctx context.Context, id int64) error {
	return r.do(ctx, "delete the comment", retryable, func() (*github.Response, error) {
		return r.client.Issues.DeleteComment(ctx, r.owner, r.name, id)
	})
}

func commentOf(c *github.IssueComment) Comment {
	return Comment{ID: c.GetID(), NodeID: c.GetNodeID(), Body: c.GetBody(), URL: c.GetHTMLURL(), Author: c.GetUser().GetLogin(),
		Bot: c.GetUser().GetType() == "Bot"}
}
