package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The old job has deployed the resource "size", which the Unit lacks.
func TestAdoptionThatDeletes(t *testing.T) {
	const (
		review   = "push; plan -e dev --out plan.json"
		converge = "converge -e dev --yes --reviewed plan.json"
		deletes  = "marked as existing, but its plan deletes resources"
	)
	enginetest.Table{
		Given: "unit dev/db; set dev/db spec.existing true; set dev spec.policy.adoption review; push; drift dev/db v1 size=2",
		Rows: []enginetest.Row{{
			Name:   "despite a review",
			Given:  review + "; prints will be blocked unless it is approved…" + deletes + "…spec.prepare",
			Blocks: converge,
			Says:   deletes + " (adoption: review) destroy size…spec.prepare",
			Allows: "deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:   "with other changes, which its approval covers",
			Given:  "release db v2; set dev spec.policy.reviewedPlan require; " + review,
			Blocks: converge,
			Says:   "update release destroy size",
			Allows: "deploy dev --approve ${code}; live dev/db v2",
		}, {
			Name:   "a disposable type",
			Given:  "set dev spec.policy.disposable [size]; " + review,
			Blocks: converge,
			Says:   deletes,
			Allows: "var dev/db size 2; deploy dev; live dev/db v1 size=2",
		}, {
			Name:   "in a Stack",
			Given:  "var dev/db size 2; deploy dev; stack dev/shop; set template spec.unitTemplates.api.spec.existing true; drift dev/shop/api v1 size=2; " + review,
			Blocks: converge + " --unit shop/api",
			Says:   deletes,
			Allows: "deploy dev --approve ${code}; live dev/shop/api v1",
		}, {
			Name: "in a promotion",
			Given: `var dev/db size 2; deploy dev; unit prod/db; set prod/db spec.existing true; set prod spec.policy {adoption: review, promote: proven}
				push; drift prod/db v1 size=2; promote -e prod --plan --out plan.json`,
			Blocks: "promote -e prod --reviewed plan.json --converge --yes",
			Says:   deletes + "…needs a new promotion",
			Allows: "converge -e prod --yes --approve ${code}; live prod/db v1",
		}, {
			Name:     "under adoption: allow",
			Given:    "set dev spec.policy.adoption allow; " + review + "; omits deletes resources",
			Succeeds: converge,
			Then:     "live dev/db v1",
		}, {
			Name:     "without the mark",
			Given:    "unset dev/db spec.existing; push",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1",
		}, {
			Name:     "after a first deployment that only updates",
			Given:    "var dev/db size 3; " + review + "; omits deletes resources; " + converge + "; unset dev/db spec.terraform.variables.size; push",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1",
		}},
	}.Run(t)
}

// The old job has deployed v0 to prod, whose first promotion brings v1.
func TestPromotionDoesNotReviewItsOwnAdoption(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; deploy dev; unit prod/db; set prod/db spec.existing true; push; drift prod/db v0",
		Rows: []enginetest.Row{{
			Name:   "the plan of the same command",
			Blocks: "promote -e prod --converge --yes",
			Says:   "marked as existing, but",
			Allows: "promote -e prod --converge --yes --approve ${code}; live prod/db v1",
		}, {
			Name:     "a plan file",
			Given:    "promote -e prod --plan --out plan.json",
			Succeeds: "promote -e prod --reviewed plan.json --converge --yes",
			Then:     "live prod/db v1",
		}, {
			Name:     "no change",
			Given:    "drift prod/db v1",
			Succeeds: "promote -e prod --converge --yes",
			Then:     "release db v2; deploy dev; promote -e prod --converge --yes; live prod/db v2",
		}},
	}.Run(t)
}
