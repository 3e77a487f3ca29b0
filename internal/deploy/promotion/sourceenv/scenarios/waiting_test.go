package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// twoStacks runs v1 of the Stacks shop and blog in prod, and v2 of shop in dev. The mark one is the first state of dev.
const twoStacks = `stack dev/shop; stack dev/blog; stack prod/shop; stack prod/blog; tag v1; deploy dev; mark one desired/dev; roll-out
	release shop v2; deploy dev`

func TestPlanThatWaitsUndoesNothing(t *testing.T) {
	enginetest.Table{
		Given: "set prod spec.policy.promote proven; " + twoStacks,
		Rows: []enginetest.Row{{
			Name: "a hotfix has added a file",
			Given: `plan-promotion --stack shop; checkout fix v1; write modules/shop/fix closed; commit Close the hole; push; checkout main
				promote -e prod --stack shop --hotfix fix`,
			Refuses: "promote -e prod --reviewed plan.json --yes",
			Says:    `would drop commits that prod has got since it was made (shop/api: …"Close the hole"…) merge them …plan and promote again`,
			Allows: `unchanged ! promote -e prod --reviewed plan.json --dry-run
				plan-promotion --stack shop; stdout DROPS the promotion removes commits from shop/api…"Close the hole"; promote -e prod --reviewed plan.json`,
		}, {
			Name: "a hotfix has changed a document",
			Given: `plan-promotion; checkout fix v1; set prod/blog spec.overrides.web.timeout 1h; commit Wait longer; push; checkout main
				promote -e prod --stack blog --hotfix fix`,
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    `would drop commits…blog/web: …"Wait longer"`,
			Allows:  "plan-promotion --stack shop; publish-plan; live prod/shop/api v2",
		}, {
			Name:    "the source has rolled back",
			Given:   "plan-promotion; rollback -e dev --to ${one} --stack shop --reason bad --converge --yes",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "dev has rolled back shop/api…(bad)",
			Allows:  "deploy dev --lift-hold; plan-promotion; publish-plan; live prod/shop/api v2",
		}, {
			Name:    "the source has reverted",
			Given:   "plan-promotion; release shop v1; deploy dev",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "dev has reverted shop/api",
			Allows:  "release shop v3; deploy dev; plan-promotion; publish-plan; live prod/shop/api v3",
		}, {
			Name:     "the source has rolled back a release that the target has already",
			Given:    "roll-out; release blog v2; deploy dev; plan-promotion; rollback -e dev --to ${one} --stack shop --reason bad",
			Succeeds: "publish-plan",
			Then:     "live prod/blog/api v2",
		}},
	}.Run(t)
}

func TestPlanThatWaitsUndoesNothingWithoutProof(t *testing.T) {
	enginetest.Table{
		Given: "set prod spec.policy.promote head; " + twoStacks + "; live prod/shop/web v1 input=v1; live prod/blog/web v1 input=v1",
		Rows: []enginetest.Row{{
			Name:    "a branch was deployed",
			Given:   "plan-promotion; checkout fix v1; release blog fixed; commit Close the hole; deploy prod; checkout main",
			Refuses: "promote -e prod --reviewed plan.json --yes",
			Says:    `blog/api: …"Close the hole"`,
			Allows: `live prod/shop/api v1; live prod/shop/web v1 input=v1; live prod/blog/api fixed; live prod/blog/web fixed input=fixed
				merge-commit fix; deploy dev; plan-promotion; publish-plan; live prod/shop/api v2; live prod/blog/api fixed`,
		}, {
			Name: "the checkout lacks a merged document",
			Given: `mark fork main; set prod/shop spec.overrides.web.timeout 1h; commit Wait longer; push; roll-out
				checkout feature fork; write NOTES.md draft; push`,
			Skips:  "promote -e prod",
			Says:   `STALE …lacks merged changes that shop/…"Wait longer"`,
			Allows: "merge-commit main; promote -e prod; omits STALE",
		}},
	}.Run(t)
}

func TestRolledBackReleaseReturnsWithNewContent(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/app; var dev/app size 1; unit prod/app; var prod/app size {fromPromotion: {}}; unit dev/test app; unit prod/test app
			set prod spec.policy {promote: proven, serviceUnits: {app: [app, test]}}; deploy dev; roll-out; release test v2; deploy dev; roll-out
			rollback -e prod --to previous --reason bad --converge --yes; lift-hold -e prod`,
		Rows: []enginetest.Row{{
			Name:    "a promoted value",
			Refuses: "promote -e prod",
			Says:    "it would get the release that prod rolled back",
			Allows:  "var dev/app size 2; deploy dev; roll-out; live prod/app v1 size=2; live prod/test v2 input=v1",
		}, {
			Name:     "files",
			Given:    "release app v2; deploy dev",
			Succeeds: "roll-out",
			Then:     "live prod/test v2 input=v2",
		}},
	}.Run(t)
}
