package scenarios

import (
	"fmt"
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
	inProd   = "release app v2" + merge + "run promote; says 1 Promotion to `prod` succeeded; "
	rollBack = "run rollback unit=app revision=${first} reason=slow; "
)

// promotionStories are like stories, but about prod. They have more steps:
//
//	run OPERATION [FIELD=VALUE...]  run the jobs of an operation of the generated workflow's form
//	approve                         run a converge with the approval code of the last page
//	propose-fix [later]             push the branch fix, and plan an open pull request for it, or for a later commit
//	replan                          plan that pull request again, with the checkout's commit
//	rebase N UNIT...                plan and merge a pull request with N commits for each Unit, and then two for the README
//	uncommented N                   assert that a pull request has no comment
var promotionStories = map[string]string{
	"a promotion": "release app v2" + merge + "says 1 Next promotion; release web v2; propose; accept; run promote; live prod/app v2" +
		"; says 1 Promotion to `prod` succeeded: 1 Unit was deployed; says 2 Next promotion; deploy dev; run promote; says 2 succeeded",
	"one service": "release app v2" + merge + "release web v2" + merge + "run promote unit=web; says 1 Next promotion; says 2 succeeded",
	"a change of two services": "release app v2; release web v2" + merge + "run promote unit=web; says 1 left out `app`" +
		"; var prod/app size 2; push; promote -e prod --settings --unit app --yes; run converge; says 1 left out `app`; run promote; says 1 succeeded",
	"a document":       "var prod/app size 2" + merge + "var dev/app size 3" + merge + "run promote; says 1 succeeded; says 2 no changes",
	"a policy":         "set prod spec.policy.destroy approve" + merge + "release app v2; deploy dev; run promote; says 1 no changes",
	"a new Stack":      "stack dev/shop; stack prod/shop" + merge + "run promote; says 1 succeeded; release shop v2" + merge + "run promote; says 2 succeeded",
	"an image":         "image dev/build app; deploy dev; " + promotedImage + "; push; run promote; release build v2" + merge + "run promote; says 1 succeeded",
	"no plan":          "release app v2; propose unplanned; accept; deploy dev; run promote; live prod/app v2; uncommented 1",
	"a revert":         "write modules/app/release a\\n" + merge + "release app v1" + merge + "release app v3" + merge + "run promote; says 1 Next promotion; says 3 succeeded",
	"a later failure":  inProd + "release app v3" + merge + "break prod/app; run promote; says 1 succeeded; says 2 failed: `app`",
	"a retry":          "release app v2" + merge + "break prod/app; run promote; says 1 failed: `app`; mend prod/app; run converge; says 1 succeeded",
	"a push elsewhere": "release web v2; deploy dev; promote -e prod --yes; release app v2; propose; accept; job; live prod/web v2; says 1 next promotion",
	"a failed consumer": "unit dev/smoke app; unit prod/smoke app; deploy dev; promote -e prod --converge --yes; release app v2" + merge +
		"break prod/smoke; run promote; says 1 failed: `smoke`; mend prod/smoke; run converge; says 1 succeeded",
	"a promotion that is not proven": "set prod spec.policy {changesBy: promotion}; push; release app v2; var prod/web size 2" + merge +
		"run promote; says 1 succeeded: 2 Units were deployed; run rollback unit=web revision=${first} reason=slow; says 1 does not run in `web`",
	"a change gate": "release app v2" + merge + "set prod spec.changeGate pullRequest; push; promote -e prod --yes; merge prod; run converge" +
		"; says 1 Deployment to `prod` succeeded",
	"rebase merges": strings.Repeat("rebase 1 app; ", 4) + "deploy dev; run promote; says 1 succeeded; says 2 succeeded; says 4 succeeded" +
		"; omits API requests; " + rollBack + "says 1 Rolled back; says 4 Rolled back",
	"a rebase of many commits": "rebase 1 web app; rebase 35 app; deploy dev; run promote unit=app; says 1 left out `web`; says 2 succeeded; omits API requests",
	"too many commits":         "rebase 1 app; rebase 100 app; deploy dev; run promote; says 2 succeeded; prints share of API requests",
	"a hotfix": "propose-fix; says 1 Next promotion; run promote unit=app revision=fix; says 1 blocked; approve; live prod/app fixed" +
		"; says 1 succeeded; " + rollBack + "says 1 Rolled back",
	"a hotfix whose pull request goes on": "propose-fix; run promote unit=app revision=fix; approve; says 1 succeeded" +
		"; checkout fix; release app better; push; replan; says 1 Next promotion; hides 1 succeeded",
	"a hotfix whose pull request has more": "propose-fix later; run promote unit=app revision=fix; approve; live prod/app fixed; says 1 Next promotion",

	"a rollback": inProd + "release web v2" + merge + "run promote; " + rollBack + "live prod/app v1; says 2 succeeded" +
		"; says 1 Rolled back in `prod`: this change does not run in `app`; shows 1 slow" +
		"; lift-hold -e prod; run promote unit=app; live prod/app v2; says 1 succeeded",
	"a rollback of a failure":  "release app v2" + merge + "break prod/app; run promote; mend prod/app; " + rollBack + "says 1 Rolled back",
	"a rollback of a document": "var prod/app size 2" + merge + "run promote; " + rollBack + "says 1 Rolled back",
	"a failed rollback":        inProd + "break prod/app; " + rollBack + "says 1 succeeded; mend prod/app; run converge; says 1 Rolled back",
	"a rollback by hand": "release app v2" + merge + "break prod/app; run promote; mend prod/app" +
		"; rollback -e prod --unit app --to ${first} --reason slow --converge --yes; lift-hold -e prod" +
		"; var prod/app size 2; push; promote -e prod --settings --yes; run converge; live prod/app v1 size=2; says 1 failed",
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
			if name == "too many commits" {
				hosttest.Full(t)
			}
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

func (r *repository) proposeFix(hasLaterCommit bool) {
	r.Do("checkout fix main; release app fixed; push")
	if hasLaterCommit {
		r.Do("checkout more fix; release app better; push")
	}
	head := r.Revision("HEAD")
	r.plan("main", "fix", head, nil)
	r.forge.AddIssue(forgetest.Issue{Number: r.pulls, State: "open", Head: "fix", HeadSHA: head, Base: "main"})
	r.Do("checkout main")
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
