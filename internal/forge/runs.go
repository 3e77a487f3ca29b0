package forge

import (
	"context"
	"fmt"
	"time"

	"github.com/google/go-github/v88/github"
)

// A Run is what the forge knows of the end of one attempt of a workflow run.
type Run struct {
	// Over tells that the attempt has ended, whatever came of it. The runner is done with its jobs then; what they had started
	// may take a moment more to end on a machine that stays.
	Over bool
	// At is a time by which it had ended, zero when the forge does not say.
	At time.Time
	// Vanished tells that the machines which it ran on were thrown away with it, as GitHub's own are.
	Vanished bool
}

// githubRunners is the group that GitHub's own runners are in.
const githubRunners = "GitHub Actions"

// WorkflowRun looks at one attempt of a workflow run. The token needs to read actions.
func (r *Repository) WorkflowRun(ctx context.Context, run int64, attempt int) (Run, error) {
	// Not by the library's type, which does not know the times of Gitea and Forgejo.
	var found struct {
		Status    string     `json:"status"`
		Attempt   int        `json:"run_attempt"`
		Started   *time.Time `json:"run_started_at"`
		Updated   *time.Time `json:"updated_at"`
		Completed *time.Time `json:"completed_at"`
	}
	_, err := r.get(ctx, "look at a workflow run", fmt.Sprintf("actions/runs/%d", run), &found)
	if err != nil {
		return Run{}, err
	}
	var out Run
	switch {
	case found.Attempt > attempt: // a run is started again only when it is over
		out = Run{Over: true, At: timeOf(found.Started)}
	case found.Status == "completed" && (found.Attempt == attempt || found.Attempt == 0 && attempt <= 1):
		out = Run{Over: true, At: timeOf(found.Completed, found.Updated)}
	default:
		return Run{}, nil
	}
	out.Vanished = r.ranOnGitHub(ctx, run, attempt)
	return out, nil
}

// ranOnGitHub tells whether every job of an attempt ran on a machine of GitHub's; false when nobody says so.
func (r *Repository) ranOnGitHub(ctx context.Context, run int64, attempt int) bool {
	var jobs *github.Jobs
	err := r.do(ctx, "look at the jobs of a workflow run", again, func() (resp *github.Response, err error) {
		jobs, resp, err = r.client.Actions.ListWorkflowJobsAttempt(ctx, r.owner, r.name, run, int64(attempt),
			&github.ListOptions{PerPage: pageSize})
		return resp, err
	})
	if err != nil || jobs.GetTotalCount() == 0 || jobs.GetTotalCount() != len(jobs.Jobs) {
		return false
	}
	for _, job := range jobs.Jobs {
		if job.GetRunnerID() != 0 && job.GetRunnerGroupName() != githubRunners { // 0: it never started
			return false
		}
	}
	return true
}

// timeOf is the first time that is known.
func timeOf(times ...*time.Time) time.Time {
	for _, t := range times {
		if t != nil && t.Unix() > 0 { // Gitea writes the year 1970 for none
			return *t
		}
	}
	return time.Time{}
}
