package scenarios

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestPromotionThatDeploys(t *testing.T) {
	hosttest.Long(t)
	steps := deliverySteps()
	// follow-rollback FILE runs the rollback that a saved screen advises.
	steps["follow-rollback"] = func(w *enginetest.World, file string) {
		advised := regexp.MustCompile(`rollback -e prod .*--to \w+`).FindString(w.Read(file))
		w.Do(advised + " --reason failed --converge --yes")
	}
	enginetest.Table{
		Steps: steps,
		Given: twoServices,
		Rows: []enginetest.Row{{
			Name:    "is no plan",
			Refuses: "promote -e prod --converge --plan",
			Exit:    cli.ExitUsage,
			Says:    "--converge and --plan exclude each other",
			Allows:  "promote -e prod --plan",
		}, {
			Name:    "alone takes a code",
			Refuses: "promote -e prod --approve app:0123456789abcdef",
			Exit:    cli.ExitUsage,
			Says:    "--approve requires --converge",
			Allows:  "ship; live prod/app v2",
		}, {
			Name:    "says where the documents of a new target come from",
			Given:   "copy prod deployment/environments/qa/environment.yaml; set qa metadata.name qa; stack dev/shop; push",
			Refuses: "promote -e qa --converge --yes",
			Exit:    cli.ExitUsage,
			Says: "qa has no documents at commit…, and a promotion does not copy those of dev; " +
				"copy its units and stacks directories from deployment/environments/dev to deployment/environments/qa",
			Allows: "unit qa/app; push; promote -e qa --converge --yes; live qa/app v2",
		}, {
			Name:   "stops at a hold, unless its plan lifts it",
			Given:  "ship; rollback -e prod --to previous --reason bad --converge --yes",
			Skips:  ship + "--unit app",
			Says:   "HELD",
			Allows: "promote -e prod --unit app --lift-hold --plan --out plan.json; ship --reviewed plan.json; live prod/app v2",
		}, {
			Name:      "deploys nothing behind a gate",
			Given:     "set prod spec.changeGate pullRequest; push",
			LeavesOut: ship + "--unit app",
			Says:      "nothing is deployed before the merge",
			Allows:    "ran none; merge prod; converge -e prod --yes; live prod/app v2",
		}, {
			Name:     "prints a rollback of only the failed service, which works after a later release too",
			Given:    "both stack shop; deploy dev; ship --stack shop; release shop v2; deploy dev; break prod/shop/api",
			Succeeds: "terminal none ! " + ship,
			Prints:   "NEXT to restore the previous release: gitopsctr rollback -e prod --service shop --to",
			Then: `save advice; mend prod/shop/api; release shop v3; deploy dev; ship; live prod/shop/api v3; follow-rollback advice
live prod/shop/web v1 input=v1; live prod/app v2`,
		}},
	}.Run(t)
}

func TestFailedFirstPromotion(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; unit prod/app; set prod spec.policy.promote proven; deploy dev; break prod/app",
		Rows: []enginetest.Row{{
			Name:   "advises no rollback",
			Blocks: ship,
			Says:   "the Unit is broken",
			Allows: "omits gitopsctr rollback; mend prod/app; " + ship + "; live prod/app v1",
		}},
	}.Run(t)
}

// The policy asks for no review, but the deployment of a promotion did more than its plan.
func TestPromotionThatItsJobHasBlocked(t *testing.T) {
	enginetest.Table{
		Steps: deliverySteps(),
		Given: `both stack shop; set prod spec.policy.changesBy promotion; deploy dev; ship; release shop v2; deploy dev
			promote -e prod --plan --out plan.json; drift prod/shop/api v1 size=2; ! ` + ship + "--reviewed plan.json; stderr not reviewed",
		Rows: []enginetest.Row{{
			Name:   "waits for its code",
			Blocks: "reconcile -e prod --unit shop/api",
			Says:   "not reviewed",
			Allows: "! converge -e prod --yes; stderr not reviewed; approve; live prod/shop/web v2 input=v2",
		}, {
			Name:     "ends with another promotion",
			Given:    "drift prod/shop/api v1; release shop v3; deploy dev; promote -e prod --yes",
			Succeeds: "converge -e prod --yes",
			Then:     "live prod/shop/web v3 input=v3",
		}, {
			Name:     "ends with a rollback",
			Given:    "drift prod/shop/api v1",
			Succeeds: "rollback -e prod --stack shop --to previous --reason blocked --converge --yes",
			Then:     "live prod/shop/api v1; live prod/shop/web v1 input=v1",
		}},
	}.Run(t)
}

// The promotion of billing has failed in prod.
func TestSelectionRetriesNoOtherFailure(t *testing.T) {
	hosttest.Long(t)
	steps := deliverySteps()
	// form OPERATION [REVISION REASON] runs the job of a manual run for orders.
	steps["form"] = func(w *enginetest.World, args string) {
		form := map[string]string{"environment": "prod", "service": "orders"}
		for i, value := range strings.Fields(args) {
			form[[]string{"operation", "revision", "reason"}[i]] = value
		}
		if w.FormJob(form, "operation=deliver", "environment=prod") != 0 {
			w.Check(errors.New("the job has failed"))
		}
	}
	enginetest.Table{
		Steps: steps,
		Given: stacksOnNet + `; unset prod spec.policy.reviewedPlan; both unit web orders/api; start; mark good desired/prod
			release orders v2; release billing v2; deploy dev; break prod/billing/api; ! ` + ship + "--stack billing",
		Rows: []enginetest.Row{{
			Name:     "a promotion and a rollback deploy their Units and the consumers",
			Succeeds: ship + "--stack orders",
			Then: `ran prod/orders/api prod/web; rollback -e prod --stack orders --to ${good} --reason errors --converge --yes
				stderr RESTORE orders/api…source…->…(modules/orders/release)…HOLD; ran prod/orders/api prod/web; live prod/web v1 input=v1`,
		}, {
			Name:     "so does the form",
			Given:    "promote -e prod --stack orders --plan --out gitopsctr-promotion.json",
			Succeeds: "form promote",
			Then:     "live prod/web v1 input=v2; form rollback ${good} errors; live prod/web v1 input=v1",
		}, {
			Name:     "a named Unit is retried although it is unchanged",
			Given:    "mend prod/billing/api",
			Succeeds: ship + "--stack billing",
			Then:     "live prod/billing/api v2 input=v1 size=t1",
		}},
	}.Run(t)
}

func TestPartitionKeepsASkippedUnit(t *testing.T) {
	const promote = "promote -e prod --authored --partition all"
	enginetest.Table{
		Steps: deliverySteps(),
		Given: "both stack shop; both unit cron; set prod spec.policy.promote proven; deploy dev; " + promote + " --converge --yes",
		Rows: []enginetest.Row{{
			Name: "whose new directory the source has not deployed",
			Given: `copy modules/shop/main.tf modules/moved/main.tf; release moved v2
				both set shop spec.overrides.api.source.path modules/moved; push`,
			LeavesOut: promote,
			Says:      "SKIPS shop/api is not promoted: dev has not deployed shop/api as its documents define it",
			Then: `stderr SKIPS shop/web is not promoted: it needs shop/api; show desired/prod:stacks/shop.yaml; omits deletion
				show desired/prod:units/shop/api.yaml; omits deletion; stdout path: modules/shop`,
			Allows: "deploy dev; " + promote + " --converge --yes; live prod/shop/api v2",
		}},
	}.Run(t)
}
