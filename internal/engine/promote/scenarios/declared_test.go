package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// In dev, billing has failed and orders runs v2.
func TestPromotionRecordsItsDeclaredServices(t *testing.T) {
	enginetest.Table{
		Steps: deliverySteps(),
		Given: neighbours + "; start; release orders v2; release billing v2; push; break dev/billing; ! converge -e dev --yes",
		Rows: []enginetest.Row{{
			Name:      "without a declaration, only the failed application is left out",
			LeavesOut: ship,
			Says:      "billing is left out: billing failed in dev",
			Allows:    onlyOrders,
		}, {
			Name: "the plan and the candidate keep a declaration that the policy has lost",
			Given: `set prod spec.changeGate pullRequest; set prod spec.policy.serviceUnits {network: [network]}; push
				promote -e prod --plan --out plan.json; stdout ¶…billing is left out: billing failed in dev¶; unset prod spec.policy.serviceUnits; push`,
			Succeeds: "promote -e prod --reviewed plan.json",
			Then: `check-proposal prod; merge prod; show desired/prod:.gitopsctr/services.json; stdout "serviceUnits"
				converge -e prod --yes; ` + onlyOrders,
		}},
	}.Run(t)
}
