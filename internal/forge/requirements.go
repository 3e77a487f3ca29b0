package forge

import (
	"context"
	"fmt"
	"slices"

	"github.com/gobwas/glob"
	"github.com/google/go-github/v88/github"
)

// branchRules are the merge requirements on Gitea and Forgejo. For GitHub, see checkMergeable.
type branchRules struct {
	Approvals int  `json:"required_approvals"`
	Checked   bool `json:"enable_status_check"`
	// Checks are patterns of names. Without any, all checks count, and there has to be one.
	Checks []string `json:"status_check_contexts"`

	unknown bool
}

func (r *Repository) rulesOf(ctx context.Context, branch string) *branchRules {
	rules := &branchRules{}
	if _, err := r.get(ctx, "read the branch "+branch, "branches/"+branch, rules); err != nil {
		return &branchRules{unknown: true}
	}
	return rules
}

// checkRules records the required checks that a commit has not passed.
func (r *Repository) checkRules(ctx context.Context, sha string, rules *branchRules, v *Review) {
	v.Unknown = v.Unknown || rules.unknown
	if !rules.Checked {
		return
	}
	states, err := r.statuses(ctx, sha)
	if err != nil {
		v.Unknown = true
		return
	}
	required := map[string]string{}
	for _, pattern := range rules.Checks {
		matches, err := glob.Compile(pattern)
		if err != nil {
			continue // as the forge does
		}
		reported := false
		for name, state := range states {
			if matches.Match(name) {
				required[name], reported = state, true
			}
		}
		if !reported {
			required[pattern] = pending
		}
	}
	if len(rules.Checks) == 0 {
		required = states
		v.Blocked = len(states) == 0
	}
	v.noteChecks(required)
}

// checkMergeable asks GitHub whether a pull request can be merged, and records the checks that may block it.
func (r *Repository) checkMergeable(ctx context.Context, p *github.PullRequest, v *Review) {
	var one *github.PullRequest
	err := r.do(ctx, fmt.Sprintf("read pull request #%d", p.GetNumber()), retryable, func() (resp *github.Response, err error) {
		one, resp, err = r.client.PullRequests.Get(ctx, r.owner, r.name, p.GetNumber())
		return resp, err
	})
	switch state := one.GetMergeableState(); {
	case err != nil || state == "" || state == "unknown": // still being computed
		v.Unknown = true
		return
	case slices.Contains([]string{"clean", "unstable", "has_hooks"}, state):
		return
	}
	sha := p.GetHead().GetSHA()
	// Checks that the token cannot read are reported as Blocked.
	if states, err := r.statuses(ctx, sha); err == nil {
		v.noteChecks(states)
	}
	if states, err := r.checkRuns(ctx, sha); err == nil {
		v.noteChecks(states)
	}
	v.Blocked = len(v.Failing)+len(v.Running) == 0
}

// pending is the state of a check that has no result yet.
const pending = "pending"

// noteChecks keeps the checks that have not succeeded.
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
	for _, one := range found.Statuses {
		out[one.Context] = one.State + one.Status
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
	for _, one := range found.Runs {
		if out[one.Name] = one.Conclusion; one.Status != "completed" {
			out[one.Name] = pending
		}
	}
	return out, err
}
