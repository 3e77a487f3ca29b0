package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A setting keeps the present files of its Units. While its plan waits, those can become the files of a release that has failed.
func TestWaitingSettingFinishesNoOtherRelease(t *testing.T) {
	hosttest.Long(t)
	const (
		release  = "promote -e prod --converge --yes"
		plan     = "promote -e prod --settings --service app --plan --out plan.json; "
		reviewed = "promote -e prod --reviewed plan.json --converge --yes"
	)
	enginetest.Table{
		Steps: adviceSteps(),
		Given: `set prod spec.policy {promote: proven}; both unit app; both unit other; deploy dev; ` + release + `
			var prod/app size 2; push`,
		Rows: []enginetest.Row{{
			Name:    "a failed release of its service",
			Given:   plan + "release app v2; deploy dev; break prod/app; ! " + release + "; mend prod/app",
			Refuses: reviewed,
			Says:    "the reviewed plan is outdated…a later promotion of app is unfinished",
			Allows:  release + "; live prod/app v2 size=2",
		}, {
			Name: "a hotfix of its document, and a failed release of its service",
			Given: "checkout fix HEAD; var prod/app size 3; push; checkout main; " +
				"promote -e prod --hotfix fix --service app --plan --out plan.json; " +
				"release app v2; deploy dev; break prod/app; ! " + release + "; mend prod/app",
			Refuses: reviewed,
			Says:    "the reviewed plan is outdated…a later promotion of app is unfinished",
			Allows:  release + "; " + release + " --hotfix fix; live prod/app v2 size=3",
		}, {
			Name:     "a finished release of its service",
			Given:    plan + "release app v2; deploy dev; " + release,
			Succeeds: reviewed,
			Then:     "live prod/app v2 size=2",
		}, {
			Name:     "a failed release of another service",
			Given:    plan + "release other v2; deploy dev; break prod/other; ! " + release + " --service other",
			Succeeds: reviewed,
			Then:     "ran prod/app; live prod/app v1 size=2",
		}},
	}.Run(t)
}
