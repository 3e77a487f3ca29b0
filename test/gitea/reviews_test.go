//go:build gitea && unix

package gitea

import (
	"fmt"
	"testing"
)

// testReviews: what is proposed is listed with whom it waits for, from the request of a review to the merge.
func testReviews(t *testing.T, r *repository) {
	deliver(t, r)
	const reviewer, base = "ada", "gitopsctr/desired/production"
	r.action(t, "workflow_dispatch", map[string]any{}, map[string]string{
		"operation": "promote", "from-environment": "dev", "to-environment": "production", "files": "deployment/environments/production/units",
	}).ends(t, 0, "proposed")
	var open []pull
	r.api(t, "GET", r.path("/pulls?state=open"), nil, &open)
	request := r.path(fmt.Sprintf("/pulls/%d", open[0].Number))
	waits := func(what string) {
		t.Helper()
		listed := r.action(t, "workflow_dispatch", map[string]any{}, map[string]string{"operation": "get", "kind": "candidates", "environment": "production"})
		wants(t, "candidates", listed.log, "  open   "+what+"  "+open[0].URL)
	}
	waits("the merge into " + base)

	r.admin(t, "admin", "user", "create", "--username", reviewer, "--email", reviewer+"@example.test", "--random-password", "--must-change-password=false")
	token := r.newTokenOf(t, reviewer, "person", "all")
	r.api(t, "PUT", r.path("/collaborators/"+reviewer), map[string]any{"permission": "write"}, nil)
	r.api(t, "POST", request+"/requested_reviewers", map[string]any{"reviewers": []string{reviewer}}, nil)
	waits("a review by ada")
	r.apiAs(t, token, "POST", request+"/reviews", map[string]any{"event": "REQUEST_CHANGES", "body": "Not on a Friday"}, nil)
	waits("the changes that ada asked for")
	r.apiAs(t, token, "POST", request+"/reviews", map[string]any{"event": "APPROVED"}, nil)
	waits("the merge into " + base)

	r.api(t, "POST", r.path("/branch_protections"), map[string]any{"rule_name": base, "enable_push": true, "required_approvals": 2,
		"enable_status_check": true, "status_check_contexts": []string{"ci/*"}}, nil)
	waits("1 approval; checks that run: ci/*")
	r.api(t, "POST", r.path("/statuses/"+fmt.Sprint(open[0].Head["sha"])), map[string]any{"context": "ci/policy", "state": "failure"}, nil)
	waits("1 approval; checks that fail: ci/policy")
	r.api(t, "PATCH", request, map[string]any{"title": "WIP: " + open[0].Title}, nil)
	waits("its author: the pull request is a draft")
}
