package action

import (
	"context"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
)

// Forge is what the action does on the forge.
type Forge interface {
	comments.Forge
	comments.EditHistory
	// PullRequestAt is the open pull request whose head is this commit of an owner's branch, 0 for none.
	PullRequestAt(ctx context.Context, owner, branch, sha string) (int, error)
	// MergedPullRequest is the pull request that brought a commit into a branch, 0 for none.
	MergedPullRequest(ctx context.Context, sha, branch string) (int, error)
	// PullRequest says where a pull request comes from and at which commit it is.
	PullRequest(ctx context.Context, number int) (forge.Proposal, error)
	OpenIssues(ctx context.Context) ([]forge.Issue, error)
	CreateIssue(ctx context.Context, title, body string) (forge.Issue, error)
	UpdateIssue(ctx context.Context, number int, title, body string) (forge.Issue, error)
	CloseIssue(ctx context.Context, number int, body string) (forge.Issue, error)
}

// forgeTimeout bounds what a step spends on the forge after its work is done.
const forgeTimeout = 3 * time.Minute
