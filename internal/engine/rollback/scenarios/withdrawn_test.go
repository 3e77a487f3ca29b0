package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRolledBackReleaseGoesNoFurther(t *testing.T) {
	enginetest.Table{
		// Three services have the release v2 in dev. Each promotion to prod has a reviewed plan.
		Given: `neighbours dev; neighbours prod
			set prod spec.policy {promote: proven, reviewedPlan: require, destroy: approve, equalInputs: carry}
			ship; mark good desired/dev; mark good-prod desired/prod; release orders v2; release billing v2; release web v2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:     "a promotion does not ship a release that its source has rolled back",
			Given:    "rollback -e dev --to ${good} --stack billing --reason errors; deploy dev --authored=false",
			Succeeds: "promote -e prod --converge --yes",
			Then:     "live prod/billing/app v1 input=z1; live prod/orders/app v2 input=z1",
		}, {
			Name: "a hold on two services does not stop a third",
			Given: `promote -e prod --converge --yes; rollback -e prod --to ${good-prod} --stack orders --unit web --reason errors
				deploy prod
				release billing v3; deploy dev; promote -e prod --plan --out ${dir}/plan.json`,
			LeavesOut: "promote -e prod --reviewed ${dir}/plan.json",
			Says:      "orders is left out…web is left out",
			Allows:    "deploy prod; live prod/billing/app v3 input=z1; live prod/orders/app v1 input=z1; live prod/web v1 input=z1",
		}, {
			Name: "a lift releases nothing, not even with a new value, and the fix is promoted",
			Given: `promote -e prod --converge --yes; rollback -e prod --to ${good-prod} --stack orders --unit web --reason errors
				deploy prod
				lift-hold -e prod; deploy prod; release net z2; deploy dev`,
			Succeeds: "promote -e prod --unit net --converge --yes",
			Then: `live prod/orders/app v1 input=z2; live prod/web v1 input=z2
				release orders v3; ship --stack orders; live prod/orders/app v3 input=z2; live prod/web v1 input=z2`,
		}},
	}.Run(t)
}
