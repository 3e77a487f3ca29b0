package forge

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/google/go-github/v94/github"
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
	return r.writeComment(ctx, fmt.Sprintf("comment on #%d", number), http.MethodPost, fmt.Sprintf("issues/%d/comments", number), body)
}

// UpdateComment replaces the text of a comment.
func (r *Repository) UpdateComment(ctx context.Context, id int64, body string) (Comment, error) {
	return r.writeComment(ctx, "update the comment", http.MethodPatch, fmt.Sprintf("issues/comments/%d", id), body)
}

func (r *Repository) writeComment(ctx context.Context, op, method, path, body string) (Comment, error) {
	var c *github.IssueComment
	if _, err := r.request(ctx, op, method, path, &github.IssueComment{Body: &body}, &c); err != nil {
		return Comment{}, err
	}
	return commentOf(c), nil
}

// DeleteComment removes a comment.
func (r *Repository) DeleteComment(ctx context.Context, id int64) error {
	_, err := r.request(ctx, "delete the comment", http.MethodDelete, fmt.Sprintf("issues/comments/%d", id), nil, nil)
	return err
}

func commentOf(c *github.IssueComment) Comment {
	return Comment{ID: c.GetID(), NodeID: c.GetNodeID(), Body: c.GetBody(), URL: c.GetHTMLURL(), Author: c.GetUser().GetLogin(),
		Bot: c.GetUser().GetType() == "Bot"}
}
