package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// GitLab plans the head of a merge request, which lacks the commits that other teams have deployed since.
func TestPlanOfAMergeRequest(t *testing.T) {
	const (
		plan      = "plan -e dev"
		newDisk   = "var dev/app disk one; deploy dev; checkout topic"
		newModule = "write modules/shared/main.tf # two; deploy dev; checkout topic"
	)
	into := func(w *enginetest.World, branch string) {
		w.Environ = []string{"CI_MERGE_REQUEST_TARGET_BRANCH_NAME=" + branch}
	}
	enginetest.Table{
		Given: `unit dev/app; unit dev/web; write modules/shared/main.tf # one
			write modules/app/shared.tf module "shared" { source = "../shared" }; deploy dev
			checkout topic main; release web v2; push; checkout main`,
		Steps: map[string]enginetest.Step{"into": into},
		Rows: []enginetest.Row{{
			Name:     "another team has added a resource",
			Given:    newDisk,
			Succeeds: "into main",
			Then:     plan + "; prints behind main…leaves out app; stdout 1 to change",
		}, {
			Name:    "another team has edited a local module",
			Given:   newModule,
			Refuses: plan,
			Says:    "is no longer in the history",
			Allows:  "into main; " + plan + "; prints leaves out app; stdout 1 to change",
		}, {
			Name:     "both edit one Unit",
			Given:    newDisk + "; release app v2; push",
			Succeeds: "into main",
			Then:     plan + "; prints app may show newer changes as reverted; stdout 2 to change",
		}, {
			Name:     "the target cannot be fetched",
			Given:    newDisk,
			Succeeds: "into gone",
			Then:     plan + "; prints gone cannot be fetched; stdout 2 to change",
		}, {
			Name:     "the failure of another service still fails the plan",
			Given:    "remove modules/app/release; push; checkout later main; release web v3; push",
			Succeeds: "into main",
			Then:     "! " + plan + "; omits is behind; omits does not change its service",
		}},
	}.Run(t)
}
