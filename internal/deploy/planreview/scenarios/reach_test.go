package scenarios

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// jobSteps are the pullSteps, and those that run the Action for dev. They end the output with the exit code.
func jobSteps() map[string]enginetest.Step {
	steps := maps.Clone(pullSteps)
	// job EVENT INPUT... runs it for another event than a pull request. CODE is the approval code that the last step has printed.
	steps["job"] = func(w *enginetest.World, args string) {
		code := regexp.MustCompile(`\w+:[0-9a-f]{16}\b`).FindString(w.Output())
		words := strings.Fields(strings.ReplaceAll(args, "CODE", code))
		event := map[string]any{"repository": map[string]any{"default_branch": "main"}}
		variables := map[string]string{"GITHUB_EVENT_NAME": words[0]}
		if _, hasForge := forges.Load(w); hasForge {
			variables["GITHUB_REPOSITORY"], variables["GITHUB_API_URL"] = forgetest.Repository, forgeOf(w).URL
			words = append(words, "github-token=token")
		}
		exit := w.EventJob(event, variables, append([]string{"environment=dev"}, words[1:]...)...)
		w.Stdout += fmt.Sprint("\nexit ", exit)
	}
	// check-pull INPUT... is plan-pull for a plan that may fail.
	steps["check-pull"] = func(w *enginetest.World, inputs string) {
		exit := planPull(w, strings.Fields(inputs)...)
		w.Stdout += fmt.Sprint("\nexit ", exit)
	}
	// plan-candidate plans the pull request of the candidate.
	steps["plan-candidate"] = func(w *enginetest.World, _ string) {
		same := map[string]any{"full_name": forgetest.Repository}
		event := map[string]any{"repository": map[string]any{"default_branch": "main"}, "pull_request": map[string]any{"number": 7,
			"head": map[string]any{"ref": "proposal", "sha": w.Revision("candidate"), "repo": same},
			"base": map[string]any{"ref": "gitopsctr/desired/dev", "repo": same}}}
		exit := w.EventJob(event, map[string]string{"GITHUB_EVENT_NAME": "pull_request"}, "environment=dev", "comment-mode=off")
		w.Stdout += fmt.Sprint("\nexit ", exit)
	}
	steps["page"] = func(w *enginetest.World, _ string) {
		w.Stdout, w.Stderr = w.Summary(), ""
		w.Check(errors.Join(reporttest.CheckVocabulary(w.Stdout), reporttest.CheckNotices(w.Stdout)))
	}
	return steps
}

// A pull request reviews only the Units that it reaches through its files, documents or producers. Direct pushes are pending in orders,
// and in zone of prod, which site reads.
func TestPullRequestReviewsOnlyWhatItReaches(t *testing.T) {
	hosttest.Long(t)
	const (
		pending = "release orders unreviewed; release zone unreviewed; push; "
		blocked = "job push; stdout exit 1; live dev/orders/api v1; live dev/site v1 input=v1"
	)
	enginetest.Table{
		Steps: jobSteps(),
		Given: `stack dev/orders; stack dev/billing; unit prod/zone; unit dev/site; unset prod spec.promotion
			var dev/site input {fromReceipt: {environment: prod, unit: zone, pointer: /outputs/release}}; deploy prod; deploy dev
			set dev spec.policy.reviewedPlan require; push`,
		Rows: []enginetest.Row{{
			Name:     "other work is shown as pending, and stays blocked",
			Given:    pending + "release billing v2",
			Succeeds: "plan-pull plan-out=plan.json",
			Then: `page; stdout already pending…billing/api…#### Already pending…orders/api…Merge to deploy; omits orders/api…#### Already pending
				cat plan.json; stdout orders/api; merge-pull; deploy prod; ` + blocked + "; live dev/billing/web v2 input=v2",
		}, {
			Name:     "the removal of a blocked Unit's document does not review its deployment",
			Given:    pending + "deploy prod; " + blocked + "; remove dev/site",
			Succeeds: "plan-pull",
			Then:     "merge-pull; " + blocked,
		}, {
			Name:     "one that reaches the pending work reviews it",
			Given:    pending + "release orders v2; release zone v2",
			Succeeds: "plan-pull",
			Then: "page; omits Already pending; merge-pull; deploy prod; job push; stdout exit 0; live dev/orders/web v2 input=v2; " +
				"live dev/site v1 input=v2",
		}, {
			Name:     "the failing plan of another service fails only the check that reaches it",
			Given:    "remove modules/site/release; push; release billing v2",
			Succeeds: "check-pull",
			Prints:   "¶::warning…does not change its service",
			Then:     "stdout exit 0; omits ¶::error; page; stdout : 2 Units change…Merge to deploy; var dev/site size 2; check-pull; stdout exit 1",
		}, {
			Name:     "the changes of a held service are not reviewed in passing",
			Given:    "release orders unreviewed; push; hold -e dev --stack orders --reason incident; release billing v2",
			Succeeds: "plan-pull",
			Then:     "page; stdout #### On hold…orders/api; merge-pull; lift-hold -e dev; " + blocked + "; live dev/billing/web v2 input=v2",
		}, {
			Name: "a candidate reviews only its own Units",
			Given: `release orders v2; push; apply -e dev --authored; set dev spec.changeGate pullRequest; set dev spec.policy.gateCovers chain
				release billing v2; push; apply -e dev --authored`,
			Succeeds: "plan-candidate",
			Prints:   "exit 0",
			Then:     "page; stdout billing/api…billing/web…#### Already pending…orders/api; omits #### Already pending…`billing/",
		}, {
			Name:     "without a forge, warn prints one line for the run",
			Given:    "set dev spec.policy.reviewedPlan warn; stack dev/shop; push",
			Succeeds: "converge -e dev --yes",
			Says:     "without a reviewed plan, which reviewedPlan: warn allows…the remote is on no forge",
			Then:     "omits WARN…WARN",
		}},
	}.Run(t)
}

// db has a pending loss on main, which no run has published. It reads net, and so does the Stack checks. prod has another var file of db.
func TestEditsThatReviewNoPendingWork(t *testing.T) {
	hosttest.Long(t)
	const (
		apart = "page; stdout checks/api…#### Already pending…`db`; omits #### Already pending…`checks/api`"
	)
	steps := jobSteps()
	steps["harmless-edits"] = enginetest.Macro("zone prod/db $1; write modules/net/README $1")
	enginetest.Table{
		Steps: steps,
		Given: `unit dev/net; write modules/net/README one; unit dev/db net; var dev/db size 1; unit prod/db; share db; zone dev/db a; zone prod/db a
			set dev/db spec.terraform.varFiles [dev.tfvars]; set prod/db spec.terraform.varFiles [prod.tfvars]
			stack dev/checks; unset template spec.unitTemplates.web
			set template spec.unitTemplates.api.spec {source: {path: modules/checks}, commands: {apply: "true"}}
			set template spec.unitTemplates.api.spec.inputs.NET {fromReceipt: {unit: net, pointer: /applied/sourceRevision}}
			set template spec.unitTemplates.api.kind Command; deploy dev; set dev spec.policy.reviewedPlan require; zone dev/db unreviewed; push`,
		Rows: []enginetest.Row{{
			Name:     "the var file of another environment, and a producer with an empty plan",
			Given:    "harmless-edits two",
			Succeeds: "plan-pull",
			Then: apart + "; merge-pull; job push; stdout SUCCEEDED: checks/api; stdout exit 1; " +
				"live dev/db v1 input=v1 linked=v1 shared=v1 size=1 zone=a",
		}, {
			Name: "the candidate of such edits",
			Given: `job push; stdout exit 1; set dev spec.changeGate pullRequest; set dev spec.policy.gateCovers chain; harmless-edits two; push
				apply -e dev --authored`,
			Succeeds: "plan-candidate",
			Prints:   "exit 0",
			Then:     apart,
		}, {
			Name:     "a producer that changes something reviews it",
			Given:    "job push; stdout exit 1; release net v2",
			Succeeds: "plan-pull",
			Then:     "page; omits Already pending; merge-pull; job push; stdout exit 0; live dev/db v1 input=v2 linked=v1 shared=v1 size=1 zone=unreviewed",
		}},
	}.Run(t)
}

func TestEditThatWaitsForAPromotion(t *testing.T) {
	const inProd = " environment=prod reviewed-plan=require"
	enginetest.Table{
		Steps: jobSteps(),
		Given: `stack dev/orders; stack prod/orders; copy modules/orders/main.tf modules/web/main.tf; release web v1
			set template spec.unitTemplates.web.spec.source.path modules/web; set prod spec.policy.promote proven; deploy dev
			promote -e prod --converge --yes; release orders v2; deploy dev; promote -e prod --yes`,
		Rows: []enginetest.Row{{
			Name:     "does not review what an earlier promotion has left blocked",
			Given:    "release orders v3",
			Succeeds: "plan-pull" + inProd,
			Then: `page; stdout #### Already pending…orders/api…#### Next promotion; omits Merge to deploy; merge-pull
				job push` + inProd + "; stdout exit 1; live prod/orders/api v1",
		}},
	}.Run(t)
}
