package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The simulated identity that runs the tool is "caller".
func TestValueThatNamesTheCaller(t *testing.T) {
	const cause = "may differ only because plans and deployments use different identities: value of input…as a fixed value"
	enginetest.Table{
		Given: "unit dev/db; var dev/db input caller; var dev/db size 1; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "in a drift check",
			Given:   "drift dev/db v1 input=deployer size=1",
			Refuses: "verify -e dev",
			Says:    cause,
			Allows:  "drift dev/db v1 input=caller size=2; ! verify -e dev; omits identit",
		}, {
			Name: "in a block",
			Given: `drift dev/db v1 input=admin size=1; set dev spec.policy.reviewedPlan require
				var dev/db input planner; push; plan -e dev --out plan.json; var dev/db input caller; release db v2; push`,
			Blocks: "converge -e dev --yes --reviewed plan.json",
			Says:   "update input: unreviewed value for value…" + cause,
			Allows: "plan -e dev --out plan.json; release db v3; push; ! converge -e dev --yes --reviewed plan.json; omits identit",
		}},
	}.Run(t)
}
