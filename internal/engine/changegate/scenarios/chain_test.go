package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// proposedChain proposes a change of db and of its consumer app, which one merge approves.
const proposedChain = `unit dev/db; unit dev/app db; deploy dev
	set dev spec {changeGate: pullRequest, policy: {gateCovers: chain}}; release db v2; deploy dev`

func TestChainCandidate(t *testing.T) {
	enginetest.Table{
		Steps: candidateSteps,
		Given: proposedChain,
		Rows: []enginetest.Row{{
			Name:    "Receipts from another branch",
			Given:   "edit; set .gitopsctr/approval.json observedRevision '${main}'; amend",
			Refuses: checkDev,
			Says:    "which is not on the observed branch",
			Allows:  "verify dev; merge dev; checkout main; deploy dev; live dev/app v1 input=v2",
		}, {
			Name: "a later level of a Unit that was edited since the approval",
			Given: `merge dev; mark approved desired/dev; deploy dev; mark level desired/dev; checkout desired/dev approved
				var units/app.yaml size 9; push; checkout edited desired/dev; write extra text; push`,
			Refuses: checkDev,
			Says:    "the next level of an approved change: app was changed since the merge",
			Allows:  "branch desired/dev approved; checkout edited level; push; " + checkDev + "; prints is level 2 of 2",
		}, {
			Name:    "Receipts without an observed branch",
			Given:   "mark receipts observed/dev; branch observed/dev; checkout candidate",
			Refuses: checkDev,
			Says:    "the observed branch does not exist",
			Allows:  "branch observed/dev receipts; verify dev",
		}},
	}.Run(t)
}

var chainSteps = map[string]enginetest.Step{
	// merge-edited merges the candidate with one step applied to its files.
	"merge-edited": enginetest.Macro("checkout candidate; $1; amend; merge dev; checkout main"),
	"restore-record": func(w *enginetest.World, _ string) {
		const record = ".gitopsctr/approval.json"
		w.Do("checkout desired/dev")
		w.Write(record, w.At("approved").Files[record])
		w.Do("push; checkout main")
	},
	"app-needs-a-merge": enginetest.Macro("omits APPROVED; live dev/app v1 input=v1; merge dev; deploy dev --authored=false; live dev/app v1 input=v2"),
}

// A merge approves the later levels only if its record can be verified. Otherwise they get a pull request of their own.
func TestUnverifiedApproval(t *testing.T) {
	enginetest.Table{
		Steps: chainSteps,
		Given: proposedChain,
		Rows: []enginetest.Row{{
			Name:      "a merge that differs from its proposal",
			Given:     "merge-edited write extra text",
			LeavesOut: "converge -e dev --yes",
			Says:      "needs an approval of its own: the merge…differs from its proposal; it differs in extra",
			Allows:    "app-needs-a-merge",
		}, {
			Name:      "a record that was used before",
			Given:     "merge dev; mark approved desired/dev; deploy dev; prints APPROVED level 2 of 2; restore-record",
			LeavesOut: "converge -e dev --yes",
			Says:      "needs an approval of its own: the merge…differs from its proposal",
			Allows:    "omits APPROVED; live dev/app v1 input=v2",
		}, {
			Name:      "an invalid record",
			Given:     "merge-edited unset .gitopsctr/approval.json levels",
			LeavesOut: "converge -e dev --yes",
			Says:      "needs an approval of its own: .gitopsctr/approval.json",
			Allows:    "app-needs-a-merge",
		}, {
			Name:      "documents of an unmerged branch",
			Given:     "checkout topic main; commit; push; apply -e dev --authored; merge dev",
			LeavesOut: "converge -e dev --yes",
			Says:      "needs an approval of its own: commit…the source of its documents, is not on main",
			Allows:    "app-needs-a-merge",
		}, {
			Name:      "Receipts from another branch",
			Given:     "merge-edited set .gitopsctr/approval.json observedRevision '${main}'",
			LeavesOut: "converge -e dev --yes",
			Says:      "the source of its Receipts, is not on gitopsctr/observed/dev",
			Allows:    "app-needs-a-merge",
		}, {
			Name:      "a record in the first commit",
			Given:     "checkout desired/dev candidate; squash; checkout main",
			LeavesOut: "converge -e dev --yes",
			Says:      ".gitopsctr/approval.json was not merged into gitopsctr/desired/dev",
			Allows:    "app-needs-a-merge",
		}, {
			Name:      "a remote without a default branch",
			Given:     "merge dev; branch trunk main; branch main; checkout trunk",
			LeavesOut: "converge -e dev --yes",
			Says:      "the remote has no default branch to read the Project from",
			Allows:    "app-needs-a-merge",
		}, {
			Name:      "an invalid record of services",
			Given:     "merge-edited write .gitopsctr/services.json []",
			LeavesOut: "converge -e dev --yes",
			Says:      "needs an approval of its own: .gitopsctr/services.json",
			Allows:    "app-needs-a-merge",
		}, {
			Name:      "an invalid record of external Receipts",
			Given:     "merge-edited write .gitopsctr/external-receipts.json []",
			LeavesOut: "converge -e dev --yes",
			Says:      "needs an approval of its own: .gitopsctr/external-receipts.json",
			Allows:    "app-needs-a-merge",
		}},
	}.Run(t)
}

// network, db and app read each other in that order. One commit changes network, and removes a resource of db.
func TestPlanOfAChain(t *testing.T) {
	const (
		propose = "apply -e dev --authored"
		plan    = "plan -e dev --markdown ${dir}/plan.md --candidate "
	)
	enginetest.Table{
		Given: `unit dev/network; unit dev/db network; unit dev/app db; var dev/db size 1; deploy dev; set dev spec.changeGate pullRequest
			release network v2; release db v2; unset dev/db spec.terraform.variables.size; push`,
		Rows: []enginetest.Row{{
			Name:   "shows every level that its merge approves",
			Given:  propose + " --gate-covers chain",
			Skips:  plan + "${candidate}",
			Prints: "PLANNED: 3 to change",
			Then:   "cat plan.md; stdout 3 Units change, and 1 resource is destroyed; stdout ¶> `db` destroys `size`; stdout ¶| `app`…update 1 resource",
			Allows: "merge dev; deploy dev --gate-covers chain; live dev/app v1 input=v2",
		}, {
			Name:     "a candidate that approves one level is planned alone",
			Given:    propose,
			Succeeds: plan + "${candidate}",
			Then:     "cat plan.md; stdout 1 Unit changes, and 2 Units wait",
		}, {
			Name:     "the approved documents do not hide an edit of the candidate",
			Given:    propose + " --gate-covers chain; checkout edited candidate; var units/network.yaml size 9; amend; checkout main",
			Succeeds: plan + "edited",
			Then:     "cat plan.md; stdout 1 Unit changes, and 2 Units are not planned; stdout create 1 resource; stdout approval cannot be verified",
		}},
	}.Run(t)
}

// In prod, app waits for net, and takes its image from the promotion.
func TestPromotionThatIsApprovedAsAWhole(t *testing.T) {
	const (
		propose = "promote -e prod --authored"
		movesOn = "merge prod; var dev/app image i2; deploy dev"
	)
	enginetest.Table{
		Steps: map[string]enginetest.Step{"job": func(w *enginetest.World, inputs string) {
			exit := w.Job(strings.Fields(inputs)...)
			w.Stdout += fmt.Sprintf("exit %d, result %s", exit, w.JobOutput("result"))
		}},
		Given: `unit dev/net; unit dev/app net; var dev/app image i1; unit prod/net; unit prod/app net; var prod/app image {fromPromotion: {}}
			set prod spec.changeGate pullRequest; deploy dev; ` + propose + " --gate-covers chain",
		Rows: []enginetest.Row{{
			Name:     "its plan has all levels",
			Succeeds: "plan -e prod --candidate ${candidate}",
			Prints:   "PLANNED: 2 to change",
			Then:     "omits cannot be verified",
		}, {
			Name:     "it goes on with the promoted state, although the source has moved on",
			Given:    movesOn + "; status -e prod; stdout CHAIN the change merged with…is at step 1 of 2: app will follow without another review",
			Succeeds: "job operation=converge environment=prod authored=false gate-covers=chain",
			Prints:   "APPROVED level 2 of 2, by the merge of…: app…exit 0, result clean",
			Then: "live prod/app v1 image=i1 input=v1; " + propose + `; converge -e prod --yes --gate-covers chain; omits APPROVED
				live prod/app v1 image=i1 input=v1`,
		}, {
			Name:    "an approval covers a step or a chain",
			Refuses: propose + " --gate-covers all",
			Exit:    cli.ExitUsage,
			Says:    `--gate-covers is "all"; use step or chain`,
			Allows:  propose + " --gate-covers step",
		}},
	}.Run(t)
}
