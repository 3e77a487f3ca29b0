package demo

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// An Event is the trigger of a workflow.
type Event string

// The events of a Tour.
const (
	Push        Event = "push"
	PullRequest Event = "pull_request"
	Schedule    Event = "schedule"
)

// A Job is one run of the Action in a Workspace.
type Job struct {
	Event Event
	// Environ has the variables that a runner sets for the step. It names no repository and no token, so the Action uses no forge.
	Environ []string
}

const proposedBranch = "new-domain"

// pullRequestPayload describes a pull request within one repository, given its branch and its commit.
const pullRequestPayload = `{"pull_request": {"number": 1,
  "head": {"ref": %q, "sha": %q, "repo": {"full_name": "demo/repository"}},
  "base": {"ref": "main", "repo": {"full_name": "demo/repository"}}}}
`

// newJob prepares the job of an event at the clone's HEAD, as a runner does.
func (w *Workspace) newJob(ctx context.Context, event Event) (Job, error) {
	commit, err := w.git(ctx, "rev-parse", "HEAD")
	if err != nil {
		return Job{}, err
	}
	ref, payload := "refs/heads/main", "{}\n"
	if event == PullRequest {
		ref, payload = "refs/pull/1/merge", fmt.Sprintf(pullRequestPayload, proposedBranch, commit)
	}
	if err := os.MkdirAll(w.jobDir(event), 0o755); err != nil {
		return Job{}, err
	}
	payloadFile := filepath.Join(w.jobDir(event), "event.json")
	if err := os.WriteFile(payloadFile, []byte(payload), 0o644); err != nil {
		return Job{}, err
	}
	return Job{Event: event, Environ: slices.Concat(w.Environ, []string{
		"GITHUB_EVENT_NAME=" + string(event),
		"GITHUB_EVENT_PATH=" + payloadFile,
		"GITHUB_REF=" + ref,
		"GITHUB_SHA=" + commit,
		"GITHUB_WORKSPACE=" + w.Repository,
		"GITHUB_STEP_SUMMARY=" + w.summaryFile(event),
		"INPUT_ENVIRONMENT=dev",
		fmt.Sprintf("INPUT_REPAIR-DRIFT=%t", event == Schedule),
	})}, nil
}

func (w *Workspace) jobDir(event Event) string { return filepath.Join(w.dir, "jobs", string(event)) }

func (w *Workspace) summaryFile(event Event) string {
	return filepath.Join(w.jobDir(event), "summary.md")
}
