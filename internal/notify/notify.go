// Package notify reports runs on the forge: plan comments with their review records, deployment outcomes, the comment
// "Environments" and drift issues.
// It knows nothing about Action inputs or event payloads. The caller decides what to report, and whether an error fails the job.
package notify

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// Timeout limits the time that one report spends on the forge.
const Timeout = 3 * time.Minute

// A Notifier reports one workflow run for one environment.
type Notifier struct {
	// Open returns the repository on the forge, without making a request. If it always returns the same Repository, the reports
	// share its cached responses.
	Open func() (*forge.Repository, error)
	// ServerURL, APIURL and Repository ("owner/name") are used for links.
	ServerURL, APIURL, Repository string
	// Environment and Directory, the Project's path in the workspace, identify the comment and the issue.
	Environment, Directory string
	RunID, Attempt         int64
	// Workspace is the job's directory, and Getenv reads its variables. Reports mask those that its workflow files set from secrets.
	Workspace string
	Getenv    func(name string) string
	// Checkout is the job's commit.
	Checkout string
	// Workflow is the manual workflow that next steps name; see FindWorkflow.
	Workflow markdown.Workflow
	// WorkflowFile is the base name of the running workflow's file, or "" if the forge does not pass it.
	WorkflowFile string
	// Recreate posts each plan as a new comment instead of editing the last one.
	Recreate bool
	// OnlyChanges adds no comment for a plan that has nothing to review.
	OnlyChanges bool
	// Selective is set if the run covers only the Units that it names.
	Selective bool
	// Pause waits between requests.
	Pause func(context.Context, time.Duration) error
	// Log receives messages that are not warnings.
	Log func(message string)
}

// key identifies the comment and the drift issue of this environment and Project.
func (n Notifier) key() string { return n.Environment + " " + n.Directory }

// environmentOf returns the environment whose plan comment has a key, and false for the comment of a preview or of another Project.
func (n Notifier) environmentOf(key string) (string, bool) {
	environment, directory, _ := strings.Cut(key, " ")
	return environment, directory == n.Directory
}

// runAt returns this workflow run as the author of a comment about a commit.
func (n Notifier) runAt(commit string) comments.Run {
	return comments.Run{SHA: commit, ID: n.RunID, Attempt: n.Attempt}
}

// page returns the options for rendering at most limit bytes with links to the run.
func (n Notifier) page(limit int) markdown.Options {
	page := markdown.Options{ServerURL: n.ServerURL, Repository: n.Repository, Checkout: n.Checkout, Workflow: n.Workflow, Limit: limit}
	if n.ServerURL != "" && n.Repository != "" && n.RunID != 0 {
		page.FullText = fmt.Sprintf("%s/%s/actions/runs/%d", n.ServerURL, n.Repository, n.RunID)
	}
	return page
}

// denied reports whether the token lacks a permission. Forges also answer that with "not found".
func denied(err error) bool {
	return errors.Is(err, forge.ErrForbidden) || errors.Is(err, forge.ErrNotFound)
}

// needsPermission adds the remedy to an error about a missing permission.
func needsPermission(err error, permission string) error {
	if errors.Is(err, forge.ErrForbidden) {
		return fmt.Errorf("%w; give the job %s", err, permission)
	}
	return err
}

// mayNotComment returns ErrMayNotComment with the forge's answer and the remedy.
func mayNotComment(answer error) error {
	return fmt.Errorf("%w (%w); give the job pull-requests: write, or set comment-mode to off", ErrMayNotComment, answer)
}
