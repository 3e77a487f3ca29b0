package review_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine/enginetest"
)

func TestDestroyNeedsApproval(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; var dev/db disk big; set dev spec.policy.destroy approve; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "a plan that destroys a resource",
			Given:  "unset dev/db spec.terraform.variables.disk; push",
			Blocks: "converge -e dev --yes",
			Says:   "the plan destroys or replaces resources (destroy: approve…destroy disk",
			Allows: "deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:   "a teardown",
			Given:  "remove dev/db; push; delete unit -e dev --name db --uid ${uid dev/db} --yes",
			Blocks: "converge -e dev --yes",
			Says:   "the plan destroys or replaces resources",
			Allows: "deploy dev --approve ${code}; live dev/db none",
		}},
	}.Run(t)
}
