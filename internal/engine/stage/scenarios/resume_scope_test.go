package scenarios

import (
	"maps"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// promotionSteps split the form's promotion to prod into its two jobs. They print the page and the exit code, as in "exit 1."
var promotionSteps = map[string]enginetest.Step{
	// plan-job NAME=VALUE... keeps the form. It also prints whether the second job starts.
	"plan-job": func(w *enginetest.World, fields string) {
		w.Do("mark planned HEAD")
		keep(w, "operation=promote environment=prod "+fields)
		runPromotionJob(w, "plan=true")
		w.Stdout += " next=" + w.JobOutput("next") + "."
	},
	"deploy-job": func(w *enginetest.World, _ string) { runPromotionJob(w, "environment=prod") },
	// own-step NAME=VALUE... runs the Action in a team's own workflow.
	"own-step": func(w *enginetest.World, inputs string) { w.Job(strings.Fields(inputs)...) },
}

func runPromotionJob(w *enginetest.World, input string) {
	variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev prod", "GITHUB_WORKSPACE": w.Dir,
		"GITHUB_SHA": w.Revision("planned")}
	exit := w.EventJob(map[string]any{"inputs": formOf(kept(w)[0])}, variables, "operation=deliver", input)
	w.Stdout = w.Summary() + []string{"\nexit 0.", "\nexit 1.", "\nexit 2."}[exit]
}

func workflowSteps() map[string]enginetest.Step {
	steps := maps.Clone(eventSteps)
	maps.Copy(steps, promotionSteps)
	return steps
}

// sharedDatabase runs v1 of orders and billing, which read db, in dev and in prod.
const sharedDatabase = generated + `unit dev/db; unit dev/orders db; unit dev/billing db; unit prod/db; unit prod/orders db; unit prod/billing db
	set prod spec.policy {promote: proven}
	deploy dev; tag v1; promote -e prod --converge --yes
	`

func TestRequestFinishesOnlyItsOwnPromotion(t *testing.T) {
	const (
		stays    = "live prod/orders v1 input=v1"
		skips    = "this run skips orders, because an earlier promotion of orders is unfinished"
		newDB    = "release db v2; deploy dev"
		newBill  = "release billing v2; deploy dev"
		withdraw = "; rollback -e dev --service orders --to previous --reason bad --converge --yes"
		finish   = "manual operation=converge environment=prod service=orders; live prod/orders bad input="
	)
	enginetest.Table{
		Steps: workflowSteps(),
		Given: sharedDatabase + `stack dev/old; stack prod/old; deploy dev; promote -e prod --converge --yes
			release orders bad; deploy dev; break prod/orders; ! promote -e prod --service orders --converge --yes; mend prod/orders`,
		Rows: []enginetest.Row{{
			Name: "a promotion that a hold has stopped", Given: newBill + "; plan-job service=billing; hold -e prod --reason freeze",
			Skips: "deploy-job", Prints: "Nothing is promoted…exit 1.",
			Allows: "lift-hold -e prod; deploy-job; ran prod/billing",
		}, {
			Name: "a promotion that is stale", Given: newBill + "; plan-job service=billing; release billing v3; deploy dev; promote -e prod --service billing",
			Skips: "deploy-job", Prints: "already has the newer commit…exit 1.",
			Allows: "plan-job service=billing; deploy-job; ran prod/billing",
		}, {
			Name: "a promotion that leaves the service out", Given: newBill + withdraw + "; plan-job; prints 1 Unit changes",
			LeavesOut: "deploy-job", Prints: "`orders` is left out…exit 0.", Then: "ran prod/billing", Allows: finish + "v1",
		}, {
			Name: "the same as a command", Given: newBill + withdraw,
			LeavesOut: "promote -e prod --converge --yes", Says: skips, Then: "ran prod/billing", Allows: finish + "v1",
		}, {
			Name: "a promotion of its producer", Given: newDB,
			LeavesOut: "promote -e prod --service db --converge --yes", Says: skips, Then: "ran prod/db prod/billing", Allows: finish + "v2",
		}, {
			Name: "its plan says so", Given: newDB, Skips: "plan-job service=db", Prints: "2 Units change…his run skips `orders`…next=2.",
			Allows: "deploy-job; ran prod/db prod/billing; plan-job service=db; prints next=.",
		}, {
			Name: "a setting of another service", Given: "var prod/billing size 2; push",
			LeavesOut: "promote -e prod --settings --converge --yes", Says: skips, Then: "ran prod/billing", Allows: finish + "v1",
		}, {
			Name: "a failed setting is repeated", Given: "var prod/billing size 2; push; break prod/billing; ! promote -e prod --settings --converge --yes; mend prod/billing",
			Succeeds: "promote -e prod --settings --converge --yes", Then: "ran prod/billing; promote -e prod --settings --converge --yes; ran none",
		}, {
			Name: "a hotfix of the failed release", Given: "checkout fix main; release orders fixed; push; checkout main; ! promote -e prod --hotfix fix --converge --yes",
			Succeeds: "promote -e prod --hotfix fix --plan", Prints: "==> orders",
		}, {
			Name: "a hotfix of another service", Given: "checkout fix v1; release billing fixed; push; checkout main; ! promote -e prod --hotfix fix --converge --yes",
			Succeeds: "promote -e prod --hotfix fix --converge --yes --approve ${code}", Then: "ran prod/billing; " + stays,
		}, {
			Name: "a rollback of its producer", Given: `set prod spec.policy.serviceUnits {orders: [orders]}; ` + newDB + "; promote -e prod --service db --converge --yes",
			LeavesOut: "rollback -e prod --service db --to previous --reason bad --converge --yes", Says: skips, Then: "ran prod/db prod/billing",
			Allows: finish + "v1",
		}, {
			Name: "the deletion of a Stack", Given: "remove prod/old; push", Succeeds: "manual operation=delete environment=prod service=old",
			Then: "ran prod/old/web prod/old/api; omits `orders`; files desired/prod; omits stacks/old",
		}, {
			Name: "a deletion that a push finishes", Given: "remove prod/old; push; delete stack old -e prod --yes", Succeeds: "pushed",
			Then: "ran prod/old/web prod/old/api; files desired/prod; omits stacks/old",
		}, {
			Name: "its own deletion", Given: "remove prod/orders; push", Succeeds: "manual operation=delete-removed environment=prod",
			Then: "live prod/orders none",
		}, {
			Name: "an approval continues the promotion that was blocked",
			Given: `var prod/db disk big; set prod spec.policy.destroy approve; push; promote -e prod --service db --converge --yes
				unset prod/db spec.terraform.variables.disk; ` + newBill + "; ! promote -e prod --service billing --converge --yes",
			Succeeds: "manual operation=converge environment=prod approve=${code}", Then: "ran prod/db prod/billing; live prod/billing v2 input=v1",
		}, {
			Name: "a full promotion retries what it releases", Succeeds: "promote -e prod --converge --yes", Then: "ran prod/orders",
		}, {
			Name: "a team's own converge", Succeeds: "own-step operation=converge environment=prod", Then: "ran prod/orders",
		}, {
			Name: "a reapply", Succeeds: "manual operation=reapply environment=prod unit=orders", Then: "ran prod/orders",
		}},
	}.Run(t)
}

func TestFailedFirstPromotionCanBeDeleted(t *testing.T) {
	const fails = "; deploy dev; break prod/$1; ! promote -e prod --converge --yes; mend prod/$1; scheduled; omits `delete`"
	steps := workflowSteps()
	steps["fail-first"] = enginetest.Macro(fails)
	const isGone = "take delete; prints prod 0.; scheduled; omits unfinished; prints jobs: route 0."
	enginetest.Table{
		Steps: steps,
		Given: sharedDatabase,
		Rows: []enginetest.Row{{
			Name: "a direct Unit", Given: "unit dev/search db; unit prod/search db; fail-first search; remove prod/search; push",
			Skips: "scheduled", Prints: "`search` to `prod` is unfinished…the operation `delete`…the operation `converge`", Allows: isGone,
		}, {
			Name: "a Stack", Given: "stack dev/search; stack prod/search; fail-first search/api; remove prod/search; push",
			Skips: "scheduled", Prints: "`search` to `prod` is unfinished…the operation `delete`…the operation `converge`", Allows: isGone,
		}},
	}.Run(t)
}
