package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The Environment has no policy. In these rows, drift stands for any cause that makes a deployment do more than its plan.
func TestPostedPlanBindsAMergeByDefault(t *testing.T) {
	const (
		silent     = "omits reviewed plan; omits " + onlyWarned
		losesSize  = "drift dev/db v1 image=one; " + removeSize + "release db v2; plan-pull; merge-pull; drift dev/db v1 image=one size=2"
		unreadSize = "destroys or replaces resources that no reviewed plan did destroy size"
	)
	enginetest.Table{
		Given: "unit dev/db; var dev/db size 2; var dev/db image one; deploy dev",
		Steps: pullSteps,
		Rows: []enginetest.Row{{
			Name: "a deletion that the plan lacked", Given: losesSize, Blocks: "converge -e dev --yes", Says: unreadSize,
			Allows: "deploy dev --approve ${code}; live dev/db v2 image=one",
		}, {
			Name: "a document opts out", Given: "set dev spec.policy.reviewedPlan off; push; " + losesSize, Succeeds: "converge -e dev --yes",
			Then: "live dev/db v2 image=one",
		}, {
			Name: "a deletion that the plan showed", Given: removeSize + "plan-pull; merge-pull", Succeeds: "converge -e dev --yes",
			Then: silent + "; live dev/db v1 image=one",
		}, {
			Name: "another difference", Given: removeSize + "plan-pull; merge-pull; drift dev/db v0 image=one size=2", Succeeds: "converge -e dev --yes",
			Then: silent + "; live dev/db v1 image=one",
		}, {
			Name: "a pull request without a plan", Given: removeSize + "merge-pull", Succeeds: "converge -e dev --yes",
			Then: silent + "; live dev/db v1 image=one",
		}, {
			Name: "a forge that refuses the question", Given: removeSize + "merge-pull; forbid-lookup", Succeeds: "converge -e dev --yes",
			Then: silent + "; live dev/db v1 image=one",
		}, {
			Name: "no forge", Given: removeSize + "push", Succeeds: "converge -e dev --yes",
			Then: silent + "; live dev/db v1 image=one",
		}},
	}.Run(t)
}
