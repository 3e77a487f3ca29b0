package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// app and web read net. Without a terminal and without --yes, a converge lists its work and stops.
func TestDeletionAsksLikeADeployment(t *testing.T) {
	const converge = "converge -e dev --authored=false"
	enginetest.Table{
		Steps: map[string]enginetest.Step{"mark-unit": func(w *enginetest.World, name string) {
			w.Do("delete unit -e dev --name " + name + " --uid ${uid dev/" + name + "}")
		}},
		Given: "unit dev/net; unit dev/app net; unit dev/web net; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "nothing to do asks nothing",
			Skips:  "terminal none converge -e dev",
			Prints: "CLEAN",
			Allows: "omits What this; release app v2; push; terminal y converge -e dev; live dev/app v2 input=v1",
		}, {
			Name:   "a teardown that has to wait is not asked for",
			Given:  "mark-unit net",
			Skips:  converge,
			Says:   "WAIT net: deletion pending",
			Allows: "omits APPROVE; live dev/net v1",
		}, {
			Name:    "converge and reconcile ask for one that can run",
			Given:   "mark-unit net; mark-unit web; stderr ¶MARK web (Terraform): the next converge destroys its resources",
			Refuses: converge,
			Says:    "¶DESTROY web (Terraform): marked for deletion¶",
			Then: "omits DESTROY net; unchanged terminal n ! " + converge + `; stdout APPROVE DESTROY 1 unit in dev? [y/N]
				unchanged terminal n ! reconcile -e dev --unit web; stdout DESTROY web`,
			Allows: "terminal y reconcile -e dev --unit web; live dev/web none",
		}, {
			Name:     "--yes lists the teardowns before the first one",
			Given:    "mark-unit net; mark-unit web; mark-unit app",
			Succeeds: converge + " --yes",
			Says:     "DESTROY app (Terraform): marked for deletion…DESTROY net (Terraform): marked for deletion; after app, web…==> app",
			Then:     "omits APPROVE; live dev/net none",
		}},
	}.Run(t)
}

// app reads db, and the script smoke tests app. Its plan fails while the file outage exists in its source. The Project has leases.
func TestQuestionFollowsThePlans(t *testing.T) {
	hosttest.Long(t)
	const (
		converge = "converge -e dev"
		loss     = "unset dev/db spec.terraform.variables.size; push"
		outage   = "write modules/smoke/outage on; "
	)
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			// grows ANSWER answers the first question with yes while app gains a resource, and the second with ANSWER.
			"grows": func(w *enginetest.World, args string) {
				second, command, _ := strings.Cut(args, " ")
				asked := 0
				exit := w.InTerminal(func(string) bool {
					if asked++; asked == 1 {
						w.Do("drift dev/app v1 input=v1 size=2")
					}
					return asked == 1 || second == "y"
				}, strings.Fields(command)...)
				w.Stdout += fmt.Sprintf("\n%d questions, exit %d", asked, exit)
			},
		},
		Given: `set project spec.effectLease {store: {branch: {ref: gitopsctr/leases}}}; unit dev/db; var dev/db size 1; unit dev/app db
			unit dev/smoke; set dev/smoke kind Command; set dev/smoke spec {source: {path: modules/smoke}, rerunAfter: [app], commands: {apply: "true"}}
			set dev/smoke spec.commands.plan test -e outage && echo unreachable && exit 1 || exit 2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:    "with --yes or without a terminal, nothing is planned",
			Given:   loss,
			Refuses: converge,
			Says:    "standard input is not a terminal",
			Allows:  "omits will be destroyed; terminal none " + converge + " --yes; omits PLAN; live dev/db v1",
		}, {
			Name:     "a declined second question leaves the Unit, and no lease or failure",
			Given:    "release db v2; push",
			Succeeds: "grows n " + converge,
			Prints:   "APPROVE…DONE db…PLAN app: …does more than was shown: destroy size…APPROVE Apply 1 unit in dev…2 questions, exit 1",
			Then: `stdout WAIT app: its plan is not confirmed; stdout DECLINED the change of app is published, and the next run applies it
				stdout gitopsctr rollback -e dev --unit app --to; omits FAILED; omits --yes; live dev/app v1 input=v1 size=2
				status -e dev; omits FAILED; omits LOCKED; omits RUNNING; omits UNFINISHED`,
		}, {
			Name:     "a confirmed one goes on, and the stopped task is no step",
			Given:    "release db v2; push",
			Succeeds: "grows y " + converge + " --max-steps 3 --fail-on-repeat",
			Prints:   "CLEAN: 3/3…2 questions, exit 0",
			Then:     "live dev/app v1 input=v2",
		}, {
			Name:     "a Unit whose plan fails is asked about in its turn",
			Given:    outage + "release db v2; push",
			Succeeds: "terminal y,y " + converge,
			Prints: "PLAN smoke: not planned: its plan failed…unreachable…before the run changes smoke…APPROVE…DONE app…" +
				"PLAN smoke: not planned…APPROVE…DONE smoke",
		}, {
			Name:     "the answer is no review",
			Given:    "set dev spec.policy.reviewedPlan require; " + loss,
			Succeeds: "terminal y ! " + converge,
			Prints:   "BLOCKED db: the plan has changes that were not reviewed",
			Then:     "live dev/db v1 size=1; deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:     "and no approval",
			Given:    "set dev spec.policy.destroy approve; " + loss,
			Succeeds: "terminal y ! " + converge,
			Prints:   "BLOCKED db: the plan destroys or replaces resources",
			Then:     "live dev/db v1 size=1; deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:     "reconcile plans first too",
			Given:    loss + "; apply -e dev --authored",
			Succeeds: "terminal y reconcile -e dev --unit db",
			Prints:   "PLAN db: 1 to destroy…APPROVE…DONE db",
		}, {
			Name:     "a rollback shows its plans before it publishes, and only lists a failed one",
			Given:    outage + "deploy dev; release db v2; var dev/db image one; deploy dev",
			Succeeds: "unchanged terminal n ! rollback -e dev --to previous --reason test --converge",
			Prints:   "PLAN db: …1 to destroy…PLAN app: …smoke: not planned: its plan failed…RESTORE…APPROVE",
			Then:     "terminal y,y rollback -e dev --to previous --reason test --converge; live dev/db v1 size=1",
		}, {
			Name:     "under its hold, converge plans the rollback and not the documents",
			Given:    "var dev/db image one; deploy dev; rollback -e dev --to previous --reason test --yes",
			Succeeds: "terminal y " + converge,
			Prints:   "PLAN db: 1 to destroy…APPROVE…DONE db",
			Then:     "live dev/db v1 size=1",
		}, {
			Name:     "one question covers the teardowns",
			Given:    "remove dev/db dev/app dev/smoke; push; delete removed -e dev --yes",
			Succeeds: "terminal y " + converge,
			Prints:   "PLAN app: 2 to destroy…PLAN db: 2 to destroy…DESTROY db…APPROVE DESTROY 3 units",
			Then:     "live dev/db none",
		}},
	}.Run(t)
}

// No question is followed by a loss that the screen did not name, whichever way the work reaches a Unit.
func TestQuestionNamesEveryLoss(t *testing.T) {
	hosttest.Long(t)
	const loss = "unset prod/db spec.terraform.variables.size; push; "
	enginetest.Table{
		Given: "unit dev/db; unit prod/db; var prod/db size 1; set prod spec.policy.promote proven; deploy dev; promote -e prod --converge --yes",
		Rows: []enginetest.Row{{
			Name:     "a promotion from a plan file has not shown it",
			Given:    loss + "promote -e prod --plan --out plan.json",
			Succeeds: "terminal y,n ! promote -e prod --reviewed plan.json --converge",
			Prints:   "APPROVE…PLAN db: 1 to destroy…APPROVE",
			Then:     "live prod/db v1 size=1; terminal y converge -e prod; live prod/db v1",
		}, {
			Name:     "its own plan needs no second question, and --quiet keeps it",
			Given:    loss,
			Succeeds: "terminal y promote -e prod --converge --quiet",
			Prints:   "1 to destroy…APPROVE",
			Then:     "live prod/db v1",
		}, {
			Name:     "a repair of drift is planned",
			Given:    "drift dev/db v0",
			Succeeds: "terminal y converge -e dev --repair-drift",
			Prints:   "PLAN db: 1 to update…APPROVE",
			Then:     "live dev/db v1",
		}},
	}.Run(t)
}

// The question of a converge has the plans of what that run deploys, and no others.
func TestQuestionHasThePlansOfItsRun(t *testing.T) {
	hosttest.Long(t)
	const (
		converge = "terminal y converge -e dev"
		gated    = "set dev spec.changeGate pullRequest; release orders v2; push; "
		// more adds a resource, so a plan that has it is not one of a release.
		more = "set template spec.unitTemplates.api.spec.terraform.variables.size 2; push"
	)
	enginetest.Table{
		Given: "stack dev/orders; stack dev/billing; stack prod/orders; set prod spec.policy.promote proven; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "a selection",
			Given:    "release orders v2; release billing v2; push",
			Succeeds: converge + " --service orders",
			Prints:   "PLAN orders/api: 1 to update…PLAN orders/web…APPROVE",
			Then:     "omits billing/; ran dev/orders/api dev/orders/web",
		}, {
			Name:     "a hold, and the run that lifts it",
			Given:    "hold -e dev --stack billing --reason incident; release orders v2; release billing v2; push",
			Succeeds: converge,
			Prints:   "PLAN orders/api",
			Then: "omits PLAN billing; " + converge + ` --service billing --lift-hold; stdout PLAN billing/api: 1 to update…PLAN billing/web…APPROVE
				live dev/billing/web v2 input=v2`,
		}, {
			Name:     "a promoted environment deploys its promotion, not HEAD",
			Given:    "promote -e prod --yes; " + more,
			Succeeds: "terminal y converge -e prod",
			Prints:   "PLAN orders/api: 1 to create",
			Then:     "live prod/orders/api v1",
		}, {
			Name:     "behind a gate, a run deploys the merged state and only proposes its documents",
			Given:    gated + converge + "; stdout PROPOSE; omits PLAN; merge dev; " + more,
			Succeeds: converge,
			Prints:   "PLAN orders/api: 1 to update…PROPOSE…APPROVE",
			Then:     "omits to create; ran dev/orders/api; live dev/orders/api v2",
		}, {
			Name:     "a merge that approves a chain deploys its later levels too",
			Given:    "set dev spec.policy.gateCovers chain; " + gated + "deploy dev; merge dev",
			Succeeds: converge,
			Prints:   "PLAN orders/api: 1 to update…PLAN orders/web…APPROVE",
			Then:     "live dev/orders/web v2 input=v2",
		}},
	}.Run(t)
}
