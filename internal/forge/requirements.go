package forge

import (
	"context"
	"fmt"
	"slices"

	"github.com/gobwas/glob"
	"github.com/google/go-github/v94/github"
)

// branchRules are the merge requirements on Gitea and Forgejo. For GitHub, see checkMergeable.
type branchRules struct {
	Approvals int  `json:"required_approvals"`
	Checked   bool `json:"enable_status_check"`
	// Checks are glob patterns for the names of the required checks. If there are none, every check is required, and at least
	// one must have been reported.
	Checks []string `json:"status_check_contexts"`

	unknown bool // the rules could not be read
}

// rulesOf reads the merge requirements of a branch. After an error, it returns rules that are marked as unknown.
func (r *Repository) rulesOf(ctx context.Context, branch string) *branchRules {
	rules := &branchRules{}
	if _, err := r.get(ctx, "read the branch "+branch, "branches/"+branch, rules); err != nil {
		return &branchRules{unknown: true}
	}
	return rules
}

// checkRules records in review the required checks that a commit has not passed.
func (r *Repository) checkRules(ctx context.Context, sha string, rules *branchRules, review *Review) {
	review.Unknown = review.Unknown || rules.unknown
	if !rules.Checked {
		return
	}
	states, err := r.statuses(ctx, sha)
	if err != nil {
		review.Unknown = true
		return
	}
	required := map[string]string{}
	for _, pattern := range rules.Checks {
		matches, err := glob.Compile(pattern)
		if err != nil {
			continue // the forge also ignores invalid patterns
		}
		reported := false
		for name, state := range states {
			if matches.Match(name) {
				required[name] = state
				reported = true
			}
		}
		if !reported {
			required[pattern] = pending
		}
	}
	if len(rules.Checks) == 0 {
		required = states
		review.Blocked = len(states) == 0
	}
	review.noteChecks(required)
}

// checkMergeable asks GitHub whether a pull request can be merged, and records the checks that may block it.
func (r *Repository) checkMergeable(ctx context.Context, pull *github.PullRequest, review *Review) {
	details, err := r.readPullRequest(ctx, pull.GetNumber())
	switch state := details.GetMergeableState(); {
	case err != nil || state == "" || state == "unknown": // still being computed
		review.Unknown = true
		return
	case slices.Contains([]string{"clean", "unstable", "has_hooks"}, state):
		return
	}
	sha := pull.GetHead().GetSHA()
	// Checks that the token cannot read are reported as Blocked.
	if states, err := r.statuses(ctx, sha); err == nil {
		review.noteChecks(states)
	}
	if states, err := r.checkRuns(ctx, sha); err == nil {
		review.noteChecks(states)
	}
	review.Blocked = len(review.Failing)+len(review.Running) == 0
}

// pending is the state of a check that has no result yet.
const pending = "pending"

// noteChecks adds the checks that have not succeeded to Running or Failing. states maps the name of a check to its state.
func (v *Review) noteChecks(states map[string]string) {
	for name, state := range states {
		switch {
		case slices.Contains([]string{"success", "neutral", "skipped", "warning"}, state):
		case state == pending:
			v.Running = append(v.Running, plain(name))
		default:
			v.Failing = append(v.Failing, plain(name))
		}
	}
}

// statuses returns the first hundred statuses of a commit, by name.
func (r *Repository) statuses(ctx context.Context, sha string) (map[string]string, error) {
	var found struct {
		Statuses []struct{ Context, State, Status string } // Status is Gitea's word for State
	}
	_, err := r.get(ctx, "read the statuses of a commit", fmt.Sprintf("commits/%s/status?per_page=%d", sha, pageSize), &found)
	out := map[string]string{}
	for _, status := range found.Statuses {
		out[status.Context] = status.State + status.Status
	}
	return out, err
}

// checkRuns returns the states of the first hundred check runs of a commit, by name.
func (r *Repository) checkRuns(ctx context.Context, sha string) (map[string]string, error) {
	var found struct {
		Runs []struct{ Name, Status, Conclusion string } `json:"check_runs"`
	}
	_, err := r.get(ctx, "read the checks of a commit", fmt.Sprintf("commits/%s/check-runs?per_page=%d", sha, pageSize), &found)
	out := map[string]string{}
	for _, run := range found.Runs {
		out[run.Name] = run.Conclusion
		if run.Status != "completed" {
			out[run.Name] = pending
		}
	}
	return out, err
}
