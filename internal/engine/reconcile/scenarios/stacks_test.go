package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestReconcileAdvancesAStack(t *testing.T) {
	enginetest.Table{
		Given: "chain; push; apply -e dev --authored; get units -e dev; omits alpha/second",
		Rows: []enginetest.Row{{
			Name:     "only the next Unit gets its document",
			Succeeds: "reconcile -e dev --unit alpha/first --yes --verbose",
			Says:     "APPLY SUCCEEDED…UPDATE gitopsctr/desired/dev",
			Then: `show desired/dev; stdout Advance durable Stack projections in dev; get units -e dev; stdout alpha/second
				omits alpha/third
				reconcile -e dev --unit alpha/second --yes; reconcile -e dev --unit alpha/third --yes; live dev/alpha/third v1 size=hello
				unchanged reconcile -e dev --unit alpha/third --yes`,
		}, {
			Name:     "the desired branch stays if nothing waits for the Unit",
			Given:    "mark before desired/dev",
			Succeeds: "reconcile -e dev --unit beta/first --yes",
			Then:     "live dev/beta/first v1 size=other; at desired/dev before",
		}, {
			Name: "a converge continues after a run that ended between the Receipt and the progress",
			Given: `deploy dev; set dev/alpha spec.parameters.word bye; push; apply -e dev --authored; mark applied desired/dev
				reconcile -e dev --unit alpha/first --yes; branch desired/dev applied`,
			Succeeds: "converge -e dev --authored=false --yes",
			Then:     "live dev/alpha/third v1 size=bye",
		}, {
			Name:     "behind a gate the progress is proposed",
			Given:    "gate dev; mark before desired/dev",
			Succeeds: "reconcile -e dev --unit alpha/first --yes",
			Says:     "CANDIDATE",
			Then:     "at desired/dev before",
		}},
	}.Run(t)
}

func TestPlanOfAWaitingUnit(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/db; unit dev/app db; stack dev/shop
			set template spec.unitTemplates.web.spec.terraform.variables.input.fromReceipt.dryFallback guess; push; apply -e dev --authored`,
		Rows: []enginetest.Row{{
			Name: "JSON is waiting without a dryFallback, and for a real run",
			Given: `reconcile -e dev --unit app --plan --output json; stdout "result": "waiting"
				var dev/app input.fromReceipt.dryFallback guess; push`,
			Skips:  "reconcile -e dev --unit app --output json",
			Prints: `"result": "waiting"`,
			Allows: `unchanged reconcile -e dev --unit app --plan --verbose --output json; stdout "result": "planned"
				stderr app: /spec/terraform/variables/input is the dryFallback`,
		}, {
			Name:     "broken documents do not fail it",
			Given:    "write dev/app kind: [; push",
			Succeeds: "reconcile -e dev --unit app --plan --output json",
			Says:     "cannot look for a dryFallback",
			Prints:   `"result": "waiting"`,
		}, {
			Name:     "the desired branch has the definition of a Stack's Unit",
			Given:    "remove dev/shop template; push",
			Succeeds: "reconcile -e dev --unit shop/web --plan --verbose",
			Says:     "shop/web: /spec/terraform/variables/input is the dryFallback…2 to create",
		}},
	}.Run(t)
}
