package tables

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestPromotionAroundHold(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: `stack dev/shop; stack dev/blog; stack prod/shop; stack prod/blog
			set prod spec.policy {promote: proven, reviewedPlan: require, services: independent}; deploy dev; plan-promotion; publish-plan
			hold -e prod --stack shop --reason audit; release shop v2; release blog v2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:      "the services that are not held are released",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "¶RESULT HELD: shop left out…drivers ran for blog/api, blog/web¶",
			Allows:    "live prod/shop/api v1; live prod/blog/web v2 input=v2",
		}, {
			Name:     "a plan brings only what it showed, even if the hold ends",
			Given:    "plan-promotion; stdout shop is left out: …(audit); lift-hold -e prod",
			Succeeds: "publish-plan",
			Then:     "live prod/shop/api v1; live prod/blog/web v2 input=v2",
		}, {
			Name:   "a freeze of all services publishes nothing",
			Given:  "lift-hold -e prod; hold -e prod --reason freeze",
			Skips:  "promote -e prod",
			Says:   "RESULT HELD: no documents were applied",
			Allows: "plan-promotion --lift-hold; publish-plan; live prod/shop/web v2 input=v2",
		}},
	}.Run(t)
}
