package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestLiftForOneService(t *testing.T) {
	enginetest.Table{
		// Both services have been rolled back from the release bad.
		Given: `stack dev/orders; stack dev/billing; deploy dev; mark good desired/dev; release orders bad; release billing bad
			deploy dev
			rollback -e dev --to ${good} --stack orders --reason losses --yes; release billing worse; deploy dev
			stderr RESULT HELD: orders left out; live dev/orders/web v1 input=v1; live dev/billing/web worse input=worse
			rollback -e dev --to ${good} --unit billing --reason sums --yes; stderr HOLD …(gitopsctr lift-hold --environment dev --hold
			deploy dev; stderr ¶…HELD …(losses); stderr ¶…HELD …(sums); release orders fixed; push`,
		Rows: []enginetest.Row{{
			Name:     "--lift-hold frees the Units that the run selects",
			Succeeds: "converge -e dev --yes --unit orders/web --lift-hold",
			Says:     "LIFTED the hold on dev (losses)",
			Then: `omits ¶…LIFTED…sums; deploy dev; stderr RESULT HELD; live dev/orders/web fixed input=fixed
				live dev/billing/web v1 input=v1`,
		}, {
			Name:     "lift-hold frees a part of one rollback of the whole environment",
			Given:    "deploy dev --lift-hold; rollback -e dev --to ${good} --reason restart --yes; deploy dev",
			Succeeds: "lift-hold -e dev --stack orders",
			Says:     "¶…HELD …(restart)",
			Then: `lift-hold -e dev --stack orders; stderr nothing holds orders/api, orders/web
				deploy dev; live dev/orders/web fixed input=fixed; live dev/billing/web v1 input=v1`,
		}, {
			Name:    "an unknown Unit lifts nothing",
			Refuses: "lift-hold -e dev --unit order",
			Says:    `has no Unit "order"`,
			Allows:  `lift-hold -e dev; show holds/dev:hold.json; stdout "holds": []; deploy dev; live dev/billing/web worse input=worse`,
		}},
	}.Run(t)
}

func TestLiftFlag(t *testing.T) {
	enginetest.Table{
		Given: "services; ship; release orders v2; push",
		Rows: []enginetest.Row{{
			Name:  "it ends no hold that was placed after the reviewed plan",
			Given: "plan -e dev --lift-hold --out ${dir}/plan.json; hold -e dev --reason later",
			Skips: "converge -e dev --yes --lift-hold --reviewed ${dir}/plan.json",
			Says:  "RESULT HELD",
			Then:  "omits LIFTED",
			Allows: `plan -e dev --lift-hold --out ${dir}/plan.json; deploy dev --lift-hold --reviewed ${dir}/plan.json
				live dev/orders/web v2 input=v2`,
		}, {
			Name:   "nor one that was placed after the plan of a promotion",
			Given:  "deploy dev; promote -e prod --lift-hold --plan --out ${dir}/plan.json; hold -e prod --reason later",
			Skips:  "promote -e prod --lift-hold --reviewed ${dir}/plan.json",
			Says:   "RESULT HELD",
			Allows: "promote -e prod --lift-hold --converge --yes; live prod/orders/web v2 input=v2",
		}, {
			Name: "a plan remembers it, for its own service and for the holds that it has seen",
			Given: `deploy dev; hold -e prod --stack orders --reason incident; hold -e prod --stack billing --reason audit
				promote -e prod --stack orders --lift-hold --plan --out ${dir}/plan.json; hold -e prod --unit orders/api --reason later`,
			Skips: "promote -e prod --reviewed ${dir}/plan.json",
			Says:  "RESULT HELD",
			Then:  "omits LIFTED",
			Allows: `promote -e prod --stack orders --lift-hold --plan --out ${dir}/plan.json
				promote -e prod --reviewed ${dir}/plan.json
				deploy prod; stderr ¶…HELD …(audit); omits incident; live prod/orders/web v2 input=v2`,
		}},
	}.Run(t)
}

func TestLiftFlagFreesNoProducerOfAnotherService(t *testing.T) {
	enginetest.Table{
		Given: "neighbours dev; neighbours prod; set prod spec.policy.promote proven; push",
		Rows: []enginetest.Row{{
			Name:      "in a converge",
			Given:     "hold -e dev --reason freeze",
			LeavesOut: "converge -e dev --stack billing --lift-hold --yes",
			Says:      "net",
			Then:      "live dev/net none",
			Allows:    "deploy dev --lift-hold; live dev/billing/app v1 input=z1",
		}, {
			Name:   "in a promotion",
			Given:  "deploy dev; hold -e prod --reason freeze",
			Blocks: "promote -e prod --stack billing --lift-hold --converge --yes",
			Says:   "billing cannot be promoted: net must be promoted with it",
			Allows: "promote -e prod --lift-hold --converge --yes; live prod/billing/app v1 input=z1",
		}},
	}.Run(t)
}

func TestLiftWarnsOfReturningReleases(t *testing.T) {
	enginetest.Table{
		// orders has been rolled back twice. billing and a setting of web have been rolled back once.
		Given: `stack dev/orders; stack dev/billing; unset template spec.unitTemplates.web; unit dev/web; var dev/web size small
			deploy dev
			release orders v2; deploy dev; release orders v3; release billing v3; var dev/web size huge; deploy dev
			rollback -e dev --to previous --reason first --converge --yes`,
		Rows: []enginetest.Row{{
			Name:     "the printed command lifts both holds of a service, and no other",
			Succeeds: "rollback -e dev --stack orders --to previous --reason second --converge --yes",
			Then: `run-printed lift-hold; stderr ¶…LIFTED …orders/api in dev (first); stderr ¶…LIFTED …(second)
				stderr ¶…HELD …(first)… changes billing/api, web
				stderr for orders/api, the next deployment of main brings back the release that dev rolled back on … UTC: first
				omits for billing; omits web, the next; run-printed hold; deploy dev; live dev/orders/api v1`,
		}, {
			Name: "a fix and a revert need no warning, but a setting does",
			Given: `release orders v4; release billing v1; release web v4; gate dev; apply -e dev --authored --lift-hold --dry-run
				stderr WARN for web, this brings back the setting terraform.variables.size of the release that dev rolled back
				omits brings back…brings back`,
			Succeeds: "lift-hold -e dev",
			Says:     "for web, the next deployment of main brings back the setting terraform.variables.size",
			Then:     "omits brings back…brings back",
		}},
	}.Run(t)
}
