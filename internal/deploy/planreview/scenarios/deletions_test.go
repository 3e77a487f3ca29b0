package scenarios

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

// forges has the forge of each World that has used one.
var forges sync.Map

// forgeOf returns the forge that the commands of a World ask, and starts it on first use.
func forgeOf(w *enginetest.World) *forgetest.Server {
	stored, _ := forges.Load(w)
	if server, started := stored.(*forgetest.Server); started {
		return server
	}
	server := forgetest.New(w.T)
	forges.Store(w, server)
	earlier := w.Configure
	w.Configure = func(c *engine.Config) {
		if earlier != nil {
			earlier(c)
		}
		c.OpenForge = func(string, string) (publish.Forge, error) {
			return forge.Open(forge.Options{APIURL: server.URL, Repository: forgetest.Repository, Token: "token"})
		}
	}
	return server
}

// planPull commits the edits as the next pull request, and returns the exit code of its plan job.
func planPull(w *enginetest.World, inputs ...string) int {
	server := forgeOf(w)
	w.Do("commit; branch topic HEAD")
	number, head := len(server.Issues())+1, w.Revision("HEAD")
	same := map[string]any{"full_name": forgetest.Repository}
	event := map[string]any{"repository": map[string]any{"default_branch": "main"}, "pull_request": map[string]any{"number": number,
		"head": map[string]any{"ref": "topic", "sha": head, "repo": same}, "base": map[string]any{"ref": "main", "sha": w.Revision("main"), "repo": same}}}
	path := fmt.Sprint("pulls/", number)
	server.Answer(path, fmt.Sprintf(`{"number": %d, "state": "open", "head": {"sha": %q}}`, number, head))
	defer server.Answer(path, "")
	variables := map[string]string{"GITHUB_EVENT_NAME": "pull_request", "GITHUB_REPOSITORY": forgetest.Repository, "GITHUB_API_URL": server.URL}
	return w.EventJob(event, variables, append([]string{"environment=dev", "github-token=token"}, inputs...)...)
}

// mergePull pushes the edits as the merge of a pull request.
func mergePull(w *enginetest.World, _ string) {
	server := forgeOf(w)
	w.Do("push")
	head := w.Revision("HEAD")
	server.AddIssue(forgetest.Issue{Number: len(server.Issues()) + 1, State: "closed", Head: "topic", HeadSHA: head, Base: "main", Merged: head})
}

var pullSteps = map[string]enginetest.Step{
	"answers":    answers,
	"forge":      func(w *enginetest.World, _ string) { forgeOf(w) },
	"merge-pull": mergePull,
	"plan-pull": func(w *enginetest.World, inputs string) {
		if planPull(w, strings.Fields(inputs)...) != 0 {
			w.T.Fatalf("the plan has failed:\n%s", w.Output())
		}
	},
	"forbid-lookup": func(w *enginetest.World, _ string) {
		forgeOf(w).Fail(forgetest.Failure{Method: http.MethodGet, Path: "/pulls", Status: http.StatusForbidden})
	},
	"retire-api": func(w *enginetest.World, _ string) {
		forgeOf(w).Fail(forgetest.Failure{Method: http.MethodGet, Path: "/pulls", Status: http.StatusGone})
	},
}

const (
	deletionsPolicy = "set dev spec.policy {reviewedPlan: deletions, disposable: [image]}; push"
	unread          = "destroys or replaces resources that no reviewed plan did (reviewedPlan: deletions) destroy size"
	onlyWarned      = "would block this Unit"
)

// In these rows, drift stands for any cause that makes a deployment delete more than its plan.
func TestMergeDeletesOnlyWhatAPlanShowed(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; var dev/db size 2; var dev/db image one; deploy dev; " + deletionsPolicy,
		Steps: pullSteps,
		Rows: []enginetest.Row{{
			Name:   "a deletion that the plan lacked",
			Given:  "drift dev/db v1 image=one; " + removeSize + "release db v2; plan-pull; merge-pull; drift dev/db v1 image=one size=2",
			Blocks: "converge -e dev --yes",
			Says:   unread + "…Compared with pull request #1",
			Allows: "omits " + onlyWarned + "; deploy dev --approve ${code}; live dev/db v2 image=one",
		}, {
			Name:     "a deletion that the plan showed",
			Given:    removeSize + "plan-pull; merge-pull",
			Succeeds: "converge -e dev --yes",
			Then:     "prints the plan matches pull request #1; omits " + onlyWarned + "; live dev/db v1 image=one",
		}, {
			Name:   "a plan that matches, and that another rule blocks",
			Given:  "set dev spec.policy.destroy approve; push; " + removeSize + "plan-pull; merge-pull",
			Blocks: "converge -e dev --yes",
			Says:   "destroy size",
			Allows: "omits the plan matches; deploy dev --approve ${code}; prints the plan matches pull request #1",
		}, {
			Name:     "another difference",
			Given:    removeSize + "plan-pull; merge-pull; drift dev/db v0 image=one size=2",
			Succeeds: "converge -e dev --yes",
			Then:     "prints " + onlyWarned + "; live dev/db v1 image=one",
		}, {
			Name:   "a pull request without a plan",
			Given:  removeSize + "release db v2; merge-pull",
			Blocks: "converge -e dev --yes",
			Says:   unread + "…pull request #1 does not count",
			Allows: "deploy dev --approve ${code}; prints " + onlyWarned + "; live dev/db v2 image=one",
		}, {
			Name:     "such a pull request that deletes nothing",
			Given:    "release db v2; plan-pull documents-only=true; omits will be blocked; merge-pull",
			Succeeds: "converge -e dev --yes",
			Then:     "prints " + onlyWarned + "; live dev/db v2 image=one size=2",
		}, {
			Name:     "a disposable type",
			Given:    "unset dev/db spec.terraform.variables.image; merge-pull",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1 size=2",
		}, {
			Name:     "a direct push, also after a merge for another Unit",
			Given:    "unit dev/web; merge-pull; " + removeSize + "push",
			Succeeds: "converge -e dev --yes",
			Then:     "prints " + onlyWarned + "; live dev/db v1 image=one",
		}, {
			Name:   "a direct push after a blocked merge with a plan",
			Given:  "var dev/db image two; plan-pull; merge-pull; drift dev/db v1 disk=new image=one size=2; ! converge -e dev --yes; write README.md text; push",
			Blocks: "converge -e dev --yes",
			Says:   "(reviewedPlan: deletions) destroy disk",
			Allows: "deploy dev --approve ${code}; live dev/db v1 image=two size=2",
		}, {
			Name:   "a direct push after a blocked merge without a plan",
			Given:  removeSize + "release db v2; merge-pull; ! converge -e dev --yes; write README.md text; push",
			Blocks: "converge -e dev --yes",
			Says:   unread,
			Allows: "var dev/db size 2; deploy dev; live dev/db v2 image=one size=2",
		}, {
			Name: "a direct push after a merge that has left a reader blocked",
			Given: `unit dev/web db; deploy dev; release db v2; merge-pull; drift dev/web v1 input=v1 size=2; ! converge -e dev --yes
				write README.md text; push`,
			Blocks: "converge -e dev --yes",
			Says:   unread,
			Allows: "deploy dev --approve ${code}; live dev/web v1 input=v2",
		}, {
			Name: "a direct push that retries the producer of a merge",
			Given: `unit dev/web db; deploy dev; release db v2; merge-pull; break dev/db; ! converge -e dev --yes; mend dev/db
				drift dev/web v1 input=v1 size=2; write README.md text; push; ! converge -e dev --yes`,
			Blocks: "converge -e dev --yes",
			Says:   unread,
			Allows: "live dev/db v2 image=one size=2; deploy dev --approve ${code}; live dev/web v1 input=v2",
		}, {
			Name: "a direct push that retries the producer's producer",
			Given: `unit dev/api db; unit dev/web api; deploy dev; release db v2; merge-pull; break dev/db; ! converge -e dev --yes; mend dev/db
				drift dev/web v1 input=v1 size=2; write README.md text; push; ! converge -e dev --yes`,
			Blocks: "converge -e dev --yes",
			Says:   unread,
			Allows: "live dev/api v1 input=v2; deploy dev --approve ${code}; live dev/web v1 input=v1",
		}, {
			Name: "a direct push that retries a producer in another environment",
			Given: `unit prod/net; unit dev/web; var dev/web input {fromReceipt: {environment: prod, unit: net, pointer: /outputs/release}}
				deploy prod; deploy dev; release net v2; merge-pull; break prod/net; ! converge -e prod --yes; mend prod/net
				drift dev/web v1 input=v1 size=2; write README.md text; deploy prod`,
			Blocks: "converge -e dev --yes",
			Says:   unread,
			Allows: "deploy dev --approve ${code}; live dev/web v1 input=v2",
		}, {
			Name: "a direct push for a reader, after a deployed merge for its producer",
			Given: `unit dev/web db; var dev/web size 2; deploy dev; var dev/db image two; merge-pull; deploy dev
				unset dev/web spec.terraform.variables.size; push`,
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/web v1 input=v1",
		}, {
			Name: "a direct push for a Unit that only depends on the Unit of a merge",
			Given: `unit dev/net; set dev/db spec.dependsOn [net]; deploy dev; release net v2; merge-pull; deploy dev
				` + removeSize + "push",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1 image=one",
		}, {
			Name:     "the retry of a direct push that follows a merge",
			Given:    "write README.md text; merge-pull; " + removeSize + "push; break dev/db; ! converge -e dev --yes; mend dev/db; write README.md more; push",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1 image=one",
		}, {
			Name:     "a run without a forge",
			Given:    removeSize + "push",
			Succeeds: "converge -e dev --yes",
			Then:     "prints which reviewedPlan: deletions allows; live dev/db v1 image=one",
		}, {
			Name:   "a forge that does not say whether the commit is a merge",
			Given:  removeSize + "push; forbid-lookup",
			Blocks: "converge -e dev --yes",
			Says:   unread + "…the search for reviewed plans stopped",
			Allows: "deploy dev; live dev/db v1 image=one",
		}, {
			Name:   "a forge that has retired the version of its API",
			Given:  removeSize + "push; retire-api",
			Blocks: "converge -e dev --yes",
			Says:   unread + "…HTTP 410",
			Allows: "deploy dev; live dev/db v1 image=one",
		}, {
			Name:     "a rollback",
			Given:    "var dev/db input new; merge-pull; deploy dev",
			Succeeds: "rollback -e dev --to previous --reason bad --converge --yes",
			Then:     "live dev/db v1 image=one size=2",
		}, {
			Name:     "a typed yes",
			Given:    removeSize + "answers yes; merge-pull",
			Succeeds: "converge -e dev",
			Then:     "live dev/db v1 image=one; show observed/dev:units/db.yaml; prints approval:…by: operator",
		}, {
			Name: "a typed yes for data",
			Given: "var dev/db disk big; set dev spec.policy.destroy data; deploy dev; unset dev/db spec.terraform.variables.disk" +
				"; answers yes; merge-pull",
			Succeeds: "converge -e dev",
			Then:     "live dev/db v1 image=one size=2",
		}, {
			Name:   "a code that nothing needs",
			Given:  removeSize + "forge; push; ! converge -e dev --yes --fail-on-destroy",
			Blocks: "converge -e dev --yes --approve ${code}",
			Says:   "if the plan needs no approval any more, omit the code",
			Allows: "deploy dev; live dev/db v1 image=one",
		}, {
			Name:   "behind a change gate",
			Given:  "set dev spec.changeGate pullRequest; " + removeSize + "deploy dev; merge dev; forge",
			Blocks: "converge -e dev --yes --authored=false",
			Says:   unread,
			Allows: "deploy dev --authored=false --approve ${code}; live dev/db v1 image=one",
		}},
	}.Run(t)
}

func TestMergeTearsDownOnlyWhatAPlanShowed(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/web db; stack dev/shop; deploy dev; " + deletionsPolicy,
		Steps: pullSteps,
		Rows: []enginetest.Row{{
			Name:     "an operator deletes a Unit",
			Given:    "remove dev/web; merge-pull; delete unit web -e dev --yes; release db v2; push; apply -e dev --authored",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/web none",
		}, {
			Name:     "an operator deletes what a pull request has removed",
			Given:    "remove dev/shop; plan-pull; omits --approve; push; commit; merge-pull; delete removed -e dev --yes",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/shop/api none",
		}, {
			Name:     "an operator deletes a Unit behind a change gate",
			Given:    "set dev spec.changeGate pullRequest; remove dev/web; push; delete unit web -e dev --yes; merge dev; forge",
			Succeeds: "converge -e dev --yes --authored=false",
			Then:     "live dev/web none",
		}, {
			Name:   "a Unit leaves its Stack without a plan",
			Given:  "unset template spec.unitTemplates.web; merge-pull",
			Blocks: "converge -e dev --yes",
			Says:   "(reviewedPlan: deletions) destroy input destroy release",
			Allows: "deploy dev --approve ${code}; live dev/shop/web none",
		}, {
			Name:     "a Unit leaves its Stack with a plan",
			Given:    "unset template spec.unitTemplates.web; plan-pull; merge-pull",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/shop/web none; live dev/shop/api v1",
		}, {
			Name:   "Units leave their partition without a plan",
			Given:  "deploy dev --authored --partition all; remove dev/db dev/web; merge-pull",
			Blocks: "converge -e dev --yes --authored --partition all",
			Says:   "db:…,web:",
			Allows: `prints (reviewedPlan: deletions); commit; push; ! converge -e dev --yes --authored --partition all
				! converge -e dev --yes --authored=false --approve ${code}; live dev/web none
				! converge -e dev --yes --authored=false; deploy dev --authored=false --approve ${code}; live dev/db none`,
		}},
	}.Run(t)
}

func TestPlanNeedsItsCommentOnlyForADeletion(t *testing.T) {
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do("unit dev/db; var dev/db size 2; var dev/db image one; deploy dev; " + deletionsPolicy)
	for edit, want := range map[string]int{removeSize: 1, "release db v2": 0, "unset dev/db spec.terraform.variables.image": 0} {
		w := start.Fork(t)
		w.Do(edit)
		forbidden := forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: http.StatusForbidden}
		forgeOf(w).Fail(forbidden, forbidden)
		if got := planPull(w); got != want {
			t.Errorf("%s: want the exit code %d, got %d:\n%s", edit, want, got, w.Output())
		}
	}
}
