package forge

import (
	"context"
	"fmt"
	"time"

	"github.com/google/go-github/v94/github"
)

// A Run is the completion state of one attempt of a workflow run. It helps to decide whether the job that took a lease can still be working.
type Run struct {
	// Over reports that the attempt has ended. On a persistent runner, its processes may still be exiting.
	Over bool
	// At is a time by which it had ended, or zero if unknown.
	At time.Time
	// Vanished reports that its machines were discarded, as GitHub-hosted runners are.
	Vanished bool
}

// githubRunners is the group that GitHub's own runners are in.
const githubRunners = "GitHub Actions"

// WorkflowRun reads one attempt of a workflow run. The token needs actions: read.
func (r *Repository) WorkflowRun(ctx context.Context, run int64, attempt int) (Run, error) {
	// go-github's type lacks the timestamps of Gitea and Forgejo.
	var found struct {
		Status    string     `json:"status"`
		Attempt   int        `json:"run_attempt"`
		Started   *time.Time `json:"run_started_at"`
		Updated   *time.Time `json:"updated_at"`
		Completed *time.Time `json:"completed_at"`
	}
	_, err := r.get(ctx, "read a workflow run", fmt.Sprintf("actions/runs/%d", run), &found)
	if err != nil {
		return Run{}, err
	}
	// Attempt is 0 if the forge does not report it.
	sameAttempt := found.Attempt == attempt || (found.Attempt == 0 && attempt <= 1)
	var out Run
	switch {
	case found.Attempt > attempt: // a run is started again only when it is over
		out = Run{Over: true, At: timeOf(found.Started)}
	case found.Status == "completed" && sameAttempt:
		out = Run{Over: true, At: timeOf(found.Completed, found.Updated)}
	default:
		return Run{}, nil
	}
	out.Vanished = r.ranOnGitHub(ctx, run, attempt)
	return out, nil
}

// ranOnGitHub reports whether every job of an attempt is known to have used a GitHub-hosted runner.
func (r *Repository) ranOnGitHub(ctx context.Context, run int64, attempt int) bool {
	var jobs *github.Jobs
	path := fmt.Sprintf("actions/runs/%d/attempts/%d/jobs?per_page=%d", run, attempt, pageSize)
	_, err := r.get(ctx, "read the jobs of a workflow run", path, &jobs)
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

// timeOf returns the first time that is set.
func timeOf(times ...*time.Time) time.Time {
	for _, t := range times {
		if t != nil && t.Unix() > 0 { // Gitea writes the year 1970 for none
			return *t
		}
	}
	return time.Time{}
}
