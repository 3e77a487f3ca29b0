package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestPromotionAroundHold(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: `stack dev/shop; stack dev/blog; stack prod/shop; stack prod/blog
			set prod spec.policy {promote: proven, reviewedPlan: require}; deploy dev; plan-promotion; publish-plan
			hold -e prod --stack shop --reason audit; release shop v2; release blog v2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:      "the services that are not held are released",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "¶RESULT HELD: shop left out…drivers ran for blog/api, blog/web¶",
			Allows:    "live prod/shop/api v1; live prod/blog/web v2 input=v2",
		}, {
			Name:     "a plan brings only what it showed, even if the hold ends",
			Given:    "plan-promotion; stdout shop is left out: …: audit; lift-hold -e prod",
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

func TestPublicationKeepsTheReasonsOfItsPlan(t *testing.T) {
	const publish = "promote -e prod --reviewed plan.json"
	enginetest.Table{
		Steps: releaseSteps,
		Given: `unit dev/app; stack dev/shop; stack dev/blog; unit prod/app; stack prod/shop; stack prod/blog
			set prod spec.policy {promote: proven}; deploy dev; roll-out
			release app v2; release shop v2; release blog v2; push`,
		Rows: []enginetest.Row{{
			Name:     "each service has its own",
			Given:    "break dev/app; ! converge -e dev --yes; hold -e prod --stack shop --reason audit; plan-promotion",
			Succeeds: publish,
			Says:     "¶…app is left out: app failed in dev¶",
			Then: `stderr ¶…shop is left out: it is on hold (placed by…): audit…to lift the hold: gitopsctr lift-hold
				omits does not include it; omits also on hold
				converge -e prod --yes; live prod/app v1; live prod/shop/api v1; live prod/blog/api v2`,
		}, {
			Name:     "the reason of a hold does not explain a failure",
			Given:    "break dev/shop/api; ! converge -e dev --yes; hold -e prod --stack shop --reason audit",
			Succeeds: "promote -e prod",
			Says:     "shop is left out: shop/api failed in dev…it is also on hold (placed by…): audit",
			Then:     "omits failed in dev: audit; converge -e prod --yes; live prod/shop/api v1; live prod/blog/api v2",
		}, {
			Name:     "a hold that has ended needs no lift",
			Given:    "deploy dev; hold -e prod --stack shop --reason audit; plan-promotion; lift-hold -e prod",
			Succeeds: publish,
			Says:     "shop is left out: it is on hold (placed by",
			Then:     "omits gitopsctr lift-hold; converge -e prod --yes; live prod/shop/api v1; roll-out; live prod/shop/api v2",
		}},
	}.Run(t)
}
