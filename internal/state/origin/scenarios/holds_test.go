package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestUnitsThatAHoldCovers(t *testing.T) {
	enginetest.Table{
		Given: "stack dev/shop; set dev/shop spec.units [api]; unit dev/app; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "a new Unit of a Stack that is held as a whole",
			Given:  "hold -e dev --stack shop --reason audit; unset dev/shop spec.units; push",
			Skips:  "converge -e dev --yes",
			Says:   "shop is left out",
			Allows: "live dev/shop/web none; lift-hold -e dev; hold -e dev --unit app --reason audit; deploy dev; live dev/shop/web v1 input=v1",
		}, {
			Name: "a new Unit of a declared service, unless another of its Units is free",
			Given: `unit dev/cron; deploy dev; set dev spec.policy {serviceUnits: {jobs: [app, cron, mail]}}; push
				hold -e dev --unit app,cron --reason audit; unit dev/mail; push`,
			Skips:  "converge -e dev --yes",
			Says:   "jobs is left out",
			Allows: "lift-hold -e dev --unit cron; deploy dev; live dev/mail v1",
		}, {
			Name: "a change that was published before the hold may finish, and no later one",
			Given: `unset dev/shop spec.units; deploy dev; release shop v2; push; apply -e dev --authored; hold -e dev --reason audit
				deploy dev --authored=false --service shop; live dev/shop/web v2 input=v2; release shop v3; push`,
			Skips:  "converge -e dev --yes",
			Says:   "RESULT HELD",
			Allows: "deploy dev --lift-hold; live dev/shop/web v3 input=v3",
		}, {
			Name:      "a consumer that is newer than the restored state keeps its value",
			Given:     `mark good desired/dev; release app v2; unit dev/blog app; deploy dev`,
			LeavesOut: "rollback -e dev --to ${good} --unit app --reason bad --converge --yes",
			Says:      "blog: this Unit did not exist",
			Allows:    "deploy dev --authored=false; live dev/app v1; live dev/blog v1 input=v2",
		}},
	}.Run(t)
}

// shop reads net, which is a service of its own. The state "good" has v1 of both, and dev requires reviewed plans.
func TestOnlyTheRunOfARollbackNeedsNoReview(t *testing.T) {
	const restore = "rollback -e dev --to ${good} --reason bad --unit "
	enginetest.Table{
		Given: `unit dev/net; stack dev/shop
			set dev/shop spec.overrides.api.terraform.variables.input {fromReceipt: {unit: net, pointer: /outputs/release}}
			deploy dev; mark good desired/dev; release net v2; release shop v2; deploy dev; set dev spec.policy.reviewedPlan require; push`,
		Rows: []enginetest.Row{{
			Name:     "a consumer in another service follows the rollback",
			Succeeds: restore + "net --converge --yes",
			Then:     "live dev/net v1; live dev/shop/api v2 input=v1",
		}, {
			Name:   "a consumer that was edited too",
			Given:  restore + "net; reconcile -e dev --unit net; release shop v3; push",
			Blocks: "converge -e dev --yes",
			Says:   "not reviewed",
			Allows: "plan -e dev --out plan.json; deploy dev --reviewed plan.json; live dev/shop/api v3 input=v1",
		}, {
			Name: "a rollback does not wait for the failed producer of another service",
			Given: `unset dev spec.policy.reviewedPlan; release net v3; push; break dev/net; ! converge -e dev --yes
				set dev spec.policy.reviewedPlan require; push`,
			Succeeds: restore + "shop --converge --yes",
			Says:     "shop/api: this Unit does not wait for net",
			Then:     "live dev/shop/api v1 input=v1; live dev/net v2",
		}},
	}.Run(t)
}
