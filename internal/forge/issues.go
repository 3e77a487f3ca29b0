package forge

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/google/go-github/v94/github"
)

// An Issue is an issue of the repository. Author is the login that opened it, and Bot reports that this is a bot account.
type Issue struct {
	Number      int
	Title, Body string
	URL         string
	Author      string
	Bot         bool
}

// issueJSON replaces go-github's type, which cannot decode the repository owner that Gitea and Forgejo send.
type issueJSON struct {
	Number  int    `json:"number"`
	Title   string `json:"title"`
	Body    string `json:"body"`
	HTMLURL string `json:"html_url"`
	User    struct {
		Login string `json:"login"`
		Type  string `json:"type"`
	} `json:"user"`
	PullRequest *struct{} `json:"pull_request"`
}

func (i issueJSON) issue() Issue {
	return Issue{Number: i.Number, Title: i.Title, Body: i.Body, URL: i.HTMLURL, Author: i.User.Login, Bot: i.User.Type == "Bot"}
}

// OpenIssues lists all open issues, newest first, without pull requests.
func (r *Repository) OpenIssues(ctx context.Context) ([]Issue, error) {
	var out []Issue
	err := list(ctx, r, "list issues", "issues", url.Values{"state": {"open"}}, func(i issueJSON) int { return i.Number },
		func(i issueJSON) bool {
			if i.PullRequest == nil {
				out = append(out, i.issue())
			}
			return true
		})
	return out, err
}

// CreateIssue opens an issue.
func (r *Repository) CreateIssue(ctx context.Context, title, body string) (Issue, error) {
	var i issueJSON
	_, err := r.request(ctx, "open an issue", http.MethodPost, "issues", &github.CreateIssueRequest{Title: title, Body: &body}, &i)
	return i.issue(), err
}

// UpdateIssue replaces the text of an issue.
func (r *Repository) UpdateIssue(ctx context.Context, number int, title, body string) (Issue, error) {
	return r.editIssue(ctx, number, fmt.Sprintf("update issue #%d", number), &github.UpdateIssueRequest{Title: &title, Body: &body})
}

// CloseIssue replaces the body of an issue and closes it.
func (r *Repository) CloseIssue(ctx context.Context, number int, body string) (Issue, error) {
	return r.editIssue(ctx, number, fmt.Sprintf("close issue #%d", number), &github.UpdateIssueRequest{Body: &body, State: new("closed")})
}

func (r *Repository) editIssue(ctx context.Context, number int, op string, change *github.UpdateIssueRequest) (Issue, error) {
	var i issueJSON
	_, err := r.request(ctx, op, http.MethodPatch, fmt.Sprintf("issues/%d", number), change, &i)
	return i.issue(), err
}
