//go:build gitea && unix

package gitea

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A reviewedRepository deploys the chain net, app, web with reviewed-plan: require.
type reviewedRepository struct {
	*repository
	inputs map[string]string
}

func TestReviewedPlans(t *testing.T) {
	hosttest.Full(t)
	r := reviewedRepository{newRepository(t, startServer(t), buildProgram(t), "reviewed"),
		map[string]string{"environment": "dev", "reviewed-plan": "require"}}
	web := strings.NewReplacer("name: app", "name: web", "dev-app", "dev-web", "unit: net", "unit: app", "/outputs/url", "/outputs/seen", "r1", "web-1")
	gittest.Write(t, filepath.Join(r.clone, unitFile("dev", "web")), web.Replace(content(filepath.Join(r.clone, topicUnit))))
	r.push(t, "main", "Add web")
	deliver(t, r.repository)

	// Each scenario starts where the previous one ended.
	_ = t.Run("a reviewed chain with unknown values is applied", r.chain) &&
		t.Run("drift is blocked until it is approved", r.drift) &&
		t.Run("one run delivers a squash and a rebase", r.backToBack) &&
		t.Run("a gate binds its candidate", r.gate) &&
		t.Run("edited, forged and late comments do not count", r.forged)
}

func (r reviewedRepository) chain(t *testing.T) {
	number := r.propose(t, "net", "name: dev", "name: green")
	wants(t, "the plan", r.planComment(t, number).Body, "3 Units change", "known after apply")
	r.merge(t, number, "merge")
	r.converge(t, "push", nil).ends(t, 0, "clean")
	wants(t, "the last level", r.state("dev-web"), "web-1 r1 https://green.example.test")
}

func (r reviewedRepository) drift(t *testing.T) {
	number := r.propose(t, "app", "release: r1", "release: r2")
	tainted := strings.Replace(r.state("dev-app"), `"schema_version"`, `"status": "tainted", "schema_version"`, 1)
	gittest.Write(t, filepath.Join(r.states, "dev-app.tfstate"), tainted)
	r.merge(t, number, "merge")
	blocked := r.converge(t, "push", nil).ends(t, 1, "failed")
	const difference = "replace terraform_data.app: not in the reviewed plan"
	wants(t, "the summary", blocked.summary, difference, fmt.Sprintf("Compared with pull request #%d.", number))
	wants(t, "the waiting Units", blocked.outputs["waiting-units"], "web")

	gittest.Write(t, filepath.Join(r.clone, "README.md"), "Unrelated\n")
	r.push(t, "main", "Add a README")
	for _, event := range []string{"push", "schedule"} {
		wants(t, "the next "+event, r.converge(t, event, nil).ends(t, 1, "failed").log, difference)
	}
	if r.state("dev-app") != tainted {
		t.Fatal("a blocked Unit was applied")
	}

	code := regexp.MustCompile(`app:[0-9a-f]{16}`).FindString(blocked.summary)
	r.converge(t, "workflow_dispatch", map[string]string{"approve": code}).ends(t, 0, "clean")
	wants(t, "the Receipt", r.file(t, "gitopsctr/observed/dev", "units/app.yaml"), code, "by: "+owner)
	wants(t, "the consumer", r.state("dev-web"), "web-1 r2 ")
}

func (r reviewedRepository) backToBack(t *testing.T) {
	first, second := r.propose(t, "net", "name: green", "name: blue"), r.propose(t, "app", "release: r2", "release: r3")
	r.merge(t, first, "squash")
	r.merge(t, second, "rebase")
	wants(t, "the log", r.converge(t, "push", nil).ends(t, 0, "clean").log,
		fmt.Sprintf("the plan matches pull request #%d, pull request #%d", second, first))
	wants(t, "the last level", r.state("dev-web"), "web-1 r3 https://blue.example.test")
}

func (r reviewedRepository) gate(t *testing.T) {
	r.action(t, "workflow_dispatch", nil, map[string]string{"operation": "promote", "from-environment": "dev",
		"to-environment": "production", "files": "deployment/environments/production/units"}).ends(t, 0, "proposed")
	var open []pull
	r.api(t, "GET", r.path("/pulls?state=open"), nil, &open)
	r.inputs = map[string]string{"environment": "production", "reviewed-plan": "require"}
	r.action(t, "pull_request", r.payload(t, open[0].Number), r.inputs).ends(t, 0, "planned")
	r.merge(t, open[0].Number, "merge")
	wants(t, "the log", r.converge(t, "push", map[string]string{"authored": "false"}).ends(t, 0, "clean").log,
		fmt.Sprintf("the plan matches pull request #%d", open[0].Number))
	wants(t, "production", r.state("production-app"), "r3 https://production")
}

// forged also shows that deployed plans do not count: the earlier pull requests allowed any value for this attribute.
func (r reviewedRepository) forged(t *testing.T) {
	number := r.propose(t, "web", "web-1", "web-2")
	genuine, whileOpen := r.planComment(t, number), r.payload(t, number)
	comment := r.path(fmt.Sprintf("/issues/comments/%d", genuine.ID))
	r.api(t, "PATCH", comment, map[string]string{"body": strings.ReplaceAll(genuine.Body, "web-2", "web-3")}, nil)
	r.merge(t, number, "merge")
	silent := map[string]string{"comment-mode": "off"}
	wants(t, "an edited comment", r.converge(t, "push", silent).ends(t, 1, "failed").log, "its plan comment was edited")

	const other = "outsider"
	r.admin(t, "admin", "user", "create", "--username", other, "--email", other+"@example.test", "--random-password", "--must-change-password=false")
	r.api(t, "DELETE", comment, nil, nil)
	r.apiAs(t, r.newTokenOf(t, other, "person", "all"), "POST", r.path(fmt.Sprintf("/issues/%d/comments", number)),
		map[string]string{"body": genuine.Body}, nil)
	wants(t, "a plan after the merge", r.action(t, "pull_request", whileOpen, r.inputs).log, "merged before this plan finished")
	wants(t, "a forged comment", r.converge(t, "push", silent).ends(t, 1, "failed").log, "no plan comment by a trusted author")
	wants(t, "the state", r.state("dev-web"), "!web-2")

	r.converge(t, "push", map[string]string{"reviewed-plan-author": other}).ends(t, 0, "clean")
}

// propose opens and plans a pull request that changes one Unit.
func (r reviewedRepository) propose(t *testing.T, unit, old, replacement string) int {
	t.Helper()
	branch := fmt.Sprint("change-", r.run)
	r.replace(t, unitFile("dev", unit), old, replacement)
	r.push(t, branch, replacement)
	var opened pull
	r.api(t, "POST", r.path("/pulls"), map[string]string{"title": replacement, "head": branch, "base": "main"}, &opened)
	r.action(t, "pull_request", r.payload(t, opened.Number), r.inputs).ends(t, 0, "planned")
	r.checkOutMain(t)
	return opened.Number
}

func (r reviewedRepository) payload(t *testing.T, number int) map[string]any {
	t.Helper()
	var request map[string]any
	r.api(t, "GET", r.path(fmt.Sprintf("/pulls/%d", number)), nil, &request)
	return map[string]any{"number": number, "pull_request": request}
}

func (r reviewedRepository) planComment(t *testing.T, number int) issue {
	t.Helper()
	var all []issue
	r.api(t, "GET", r.path(fmt.Sprintf("/issues/%d/comments", number)), nil, &all)
	if all = withoutIndex(all); len(all) != 1 {
		t.Fatalf("want one plan comment, got %+v", all)
	}
	return all[0]
}

func (r reviewedRepository) merge(t *testing.T, number int, style string) {
	t.Helper()
	r.admin(t, "manager", "flush-queues") // Gitea refuses a merge while it checks for conflicts
	r.api(t, "POST", r.path(fmt.Sprintf("/pulls/%d/merge", number)), map[string]any{"Do": style, "delete_branch_after_merge": style == "squash"}, nil)
	r.checkOutMain(t)
}

func (r reviewedRepository) checkOutMain(t *testing.T) {
	t.Helper()
	r.git(t, "fetch", "--quiet", r.withToken(r.name), "main")
	r.git(t, "reset", "--quiet", "--hard", "FETCH_HEAD")
}

func (r reviewedRepository) converge(t *testing.T, event string, more map[string]string) job {
	t.Helper()
	inputs := maps.Clone(r.inputs)
	maps.Copy(inputs, more)
	return r.start(t, occasion{event: event, inputs: inputs, env: map[string]string{"GITHUB_ACTOR": owner}}).wait(t)
}

func (r reviewedRepository) state(name string) string {
	return content(filepath.Join(r.states, name+".tfstate"))
}
