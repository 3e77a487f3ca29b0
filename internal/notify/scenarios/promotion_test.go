package scenarios

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

const (
	// merge plans the edits for prod, merges them and deploys dev.
	merge = "; propose; accept; deploy dev; "
	// inProd promotes the pull request 1, which changes app.
	inProd   = "release app v2" + merge + "run promote; lists 1 " + live + "; "
	rollBack = "run rollback unit=app revision=${first} reason=slow; "

	live       = "Live in `dev` and `prod`"
	waiting    = "not yet in `prod`"
	failed     = "failed in `prod`"
	rolledBack = "rolled back in `prod`"
)

// promotionStories are like stories, but about prod. They have more steps:
//
//	run OPERATION [FIELD=VALUE...]  run the jobs of an operation of the generated workflow's form
//	night [INPUT...]                run a drift check
//	approve                         run a converge with the approval code of the last page
//	rebase N UNIT...                plan and merge a pull request with N commits for each Unit, and then two for the README
//	uncommented N                   assert that a pull request has no comment
var promotionStories = map[string]string{
	"a promotion": "release app v2" + merge + "says 1 Next promotion; release web v2; propose; accept; run promote; live prod/app v2" +
		"; lists 1 " + live + "; lists 1 | prod | ✅ live since; lists 2 waits for `dev`; deploy dev; run promote; lists 2 " + live,
	"one service": "release app v2" + merge + "release web v2" + merge + "run promote unit=web; lists 1 --unit app --converge; lists 2 " + live,
	"a change of two services": "release app v2; release web v2" + merge + "run promote unit=web; lists 1 " + waiting +
		"; lists 1 | Environment | `app` | `web` |; run promote; lists 1 " + live,
	"a document": "var prod/app size 2" + merge + "run promote; lists 1 | dev | not affected |; lists 1 Live in `prod`",
	"a policy":   "set prod spec.policy.destroy approve" + merge + "release app v2; deploy dev; run promote; says 1 no changes; lists 1 nothing",
	"an image":   "image dev/build app; deploy dev; " + promotedImage + "; push; run promote; release build v2" + merge + "run promote; lists 1 " + live,
	"no plan":    "release app v2; propose unplanned; accept; deploy dev; run promote; live prod/app v2; uncommented 1",
	"a revert": "write modules/app/release a\\n" + merge + "release app v1" + merge + "release app v3" + merge +
		"run promote; lists 1 Reverted in `dev` and `prod`; lists 3 " + live,
	"a later failure": inProd + "release app v3" + merge + "break prod/app; run promote; lists 1 " + live + "; lists 2 " + failed,
	"a retry":         "release app v2" + merge + "break prod/app; run promote; lists 1 " + failed + "; mend prod/app; run converge; lists 1 " + live,
	"a promotion that is not proven": "set prod spec.policy {changesBy: promotion}; push; release app v2; var prod/web size 2" + merge +
		"run promote; lists 1 " + live + "; run rollback unit=web revision=${first} reason=slow; lists 1 " + rolledBack,
	"a change gate": "release app v2" + merge + "set prod spec.changeGate pullRequest; push; promote -e prod --yes; night" +
		"; lists 1 review and merge; merge prod; run converge; lists 1 " + live,
	"rebase merges": strings.Repeat("rebase 1 app; ", 4) + "deploy dev; run promote; lists 1 " + live + "; lists 4 " + live + "; " + rollBack +
		"lists 1 " + rolledBack + "; lists 4 " + rolledBack,
	"a rebase after a direct push": "release web v2; push; rebase 3 app; rebase 1 web app; deploy dev; run promote unit=app; lists 1 " + live +
		"; lists 2 " + waiting,
	"a hotfix that is merged later": "checkout fix main; release app fixed; push; checkout main; run promote unit=app revision=fix; approve" +
		"; release app fixed; propose; accept; night; lists 1 Live in `prod`",

	"a rollback": inProd + "release web v2" + merge + "run promote; " + rollBack + "live prod/app v1; lists 2 " + live + "; lists 1 " + rolledBack +
		"; lists 1 UTC: slow; lift-hold -e prod; run promote unit=app; live prod/app v2; lists 1 " + live,
	"a rollback of a failure": "release app v2" + merge + "break prod/app; run promote; mend prod/app; " + rollBack + "lists 1 " + rolledBack,
	"a failed rollback":       inProd + "break prod/app; " + rollBack + "lists 1 " + live + "; mend prod/app; run converge; lists 1 " + rolledBack,
	"a rollback from a terminal": inProd + "rollback -e prod --unit app --to ${first} --reason slow --converge --yes; night comment-mode=off" +
		"; lists 1 " + live + "; night; lists 1 " + rolledBack,
	"a hold": "hold -e prod --reason audit; release app v2" + merge + "night; lists 1 on hold in `prod`; lists 1 UTC: audit",
}

const promotedImage = "var prod/app image {fromPromotion: {unit: app, pointer: /terraform/variables/image}}"

func TestPullRequestSaysWhereItsChangeRuns(t *testing.T) {
	hosttest.Long(t)
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do(`unit dev/app; unit dev/web; unit prod/app; unit prod/web; set prod spec.policy {promote: proven}
		deploy dev; promote -e prod --converge --yes; mark first desired/prod`)
	for name, story := range promotionStories {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := &repository{World: start.Fork(t), forge: forgetest.New(t), runOf: map[int]int{}, environment: "prod"}
			for step := range strings.SplitSeq(story, "; ") {
				if words := strings.Fields(step); words[0] == "rebase" {
					r.mergeByRebase(r.number(words[1]), words[2:])
					continue
				}
				r.do(strings.ReplaceAll(step, "${first}", r.Revision("first")))
			}
		})
	}
}

// A terminal deploys prod while a job writes that the change waits for it.
func TestJobRepeatsItsUpdateIfABranchHasMoved(t *testing.T) {
	hosttest.Long(t)
	t.Setenv("PATH", "")
	r := &repository{World: enginetest.New(t), forge: forgetest.New(t), runOf: map[int]int{}, environment: "prod"}
	r.Do("unit dev/app; unit prod/app; set prod spec.policy {promote: proven}; ship; mark desired desired/prod; mark observed observed/prod; release app v2")
	r.do("propose")
	r.Do("ship")
	released := r.Remote.Branches()
	r.Do("branch desired/prod desired; branch observed/prod observed")
	r.forge.Fail(forgetest.Failure{Method: http.MethodPost, Path: "/1/comments", Before: func(*forgetest.Server) {
		for _, branch := range []string{"gitopsctr/desired/prod", "gitopsctr/observed/prod"} {
			r.Remote.SetBranch(branch, released[branch])
		}
	}})
	r.do("night")
	r.do("lists 1 " + live)
	if list := r.forge.Comments(1)[1]; len(list.Editors) != 1 {
		t.Errorf("want a comment that was corrected once, got %+v", list)
	}
}

// generatedJob runs an operation of the form. Its words are the operation and the other fields.
func (r *repository) generatedJob(words []string) {
	form := map[string]any{"operation": words[0], "environment": r.environment}
	for _, field := range words[1:] {
		name, value, _ := strings.Cut(field, "=")
		form[name] = value
	}
	payload := map[string]any{"inputs": form, "repository": map[string]any{"default_branch": "main"}}
	variables := r.variables("workflow_dispatch", r.runs, 1)
	variables["GITOPSCTR_STAGES"] = "dev prod"
	inputs := []string{"operation=deliver", "github-token=token"}
	if words[0] == "promote" {
		r.EventJob(payload, variables, append(inputs, "plan=true")...)
	}
	r.EventJob(payload, variables, append(inputs, fmt.Sprint("environment=", r.environment))...)
}

func (r *repository) mergeByRebase(commits int, units []string) {
	var edits []string
	for _, unit := range units {
		for i := range commits {
			edits = append(edits, fmt.Sprintf("release %s p%dc%d", unit, r.pulls, i))
		}
	}
	var rebased []string
	for _, edit := range append(edits, "write README.md Draft", fmt.Sprint("write README.md ", r.pulls)) {
		r.Do(edit + "; commit")
		rebased = append(rebased, r.Revision("HEAD"))
	}
	head := r.Revision("HEAD")
	r.Do("branch topic HEAD")
	r.plan("main", "topic", head, nil)
	r.forge.AddIssue(forgetest.Issue{Number: r.pulls, State: "closed", Head: "topic", HeadSHA: head, Base: "main", Merged: head, Rebased: rebased})
	r.Do("push")
}

var approvalCode = regexp.MustCompile(`[a-z/]+:[0-9a-f]{16}`)

// A drift check needs only the right to read.
func TestDriftCheckThatMayNotCommentDoesNotWarn(t *testing.T) {
	hosttest.Long(t)
	t.Setenv("PATH", "")
	r := &repository{World: enginetest.New(t), forge: forgetest.New(t), runOf: map[int]int{}, environment: "prod"}
	r.Do("unit dev/app; unit prod/app; set prod spec.policy {promote: proven}; ship; release app v2")
	r.do("propose")
	r.Do("ship")
	r.forge.Fail(forgetest.Failure{Method: http.MethodPost, Path: "/1/comments", Status: http.StatusForbidden})
	r.do("night")
	r.do("lists 1 nothing")
	r.Do("prints give the job pull-requests: write; omits ::warning")
}
