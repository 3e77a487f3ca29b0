package forge

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"time"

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

// CommentsSince lists the comments of all issues and pull requests that were written or edited since a time, by number. On GitHub, a
// limit other than 0 keeps the most recently edited ones.
func (r *Repository) CommentsSince(ctx context.Context, since time.Time, limit int) (map[int][]Comment, error) {
	found, count := map[int][]Comment{}, 0
	query := url.Values{"since": {since.UTC().Format(time.RFC3339)}, "sort": {"updated"}, "direction": {"desc"}}
	err := list(ctx, r, "list recent comments", "issues/comments", query, (*github.IssueComment).GetID, func(c *github.IssueComment) bool {
		page, _, _ := strings.Cut(c.GetHTMLURL(), "#") // Gitea gives the comment of a pull request no issue_url
		if number, err := strconv.Atoi(path.Base(cmp.Or(c.GetIssueURL(), page))); err == nil {
			found[number] = append(found[number], commentOf(c))
		}
		count++
		return count != limit
	})
	return found, err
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
