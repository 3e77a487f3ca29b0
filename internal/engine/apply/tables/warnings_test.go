package tables

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestWarningAboutALooserPolicy(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; set dev spec.policy.destroy approve; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "until it is merged",
			Given:  "checkout topic main; unset dev spec.policy; push",
			Skips:  "plan -e dev",
			Says:   "this version loosens the policy of dev…that takes effect only once it is on main",
			Allows: "checkout main HEAD; push; plan -e dev; omits loosens",
		}},
	}.Run(t)
}

func TestWarningAboutALift(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/app; image dev/img app; unit dev/db; deploy dev; mark good desired/dev
			release db v2; release img v2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:   "that brings back a rolled-back release",
			Given:  "rollback -e dev --unit db --to-desired-revision ${good} --reason slow --converge --yes",
			Skips:  "apply -e dev --authored --lift-hold --dry-run",
			Says:   "db: this brings back the release that dev rolled back on…(slow)",
			Allows: "release db v3; deploy dev --lift-hold; omits brings back; live dev/db v3",
		}, {
			Name:   "that brings back a rolled-back Artifact",
			Given:  "rollback -e dev --unit app --to-desired-revision ${good} --reason slow --converge --yes",
			Skips:  "apply -e dev --authored --lift-hold --dry-run",
			Says:   "img still has the Artifact that was rolled back",
			Allows: "release img v3; deploy dev --lift-hold; omits still has the Artifact; live dev/app v1 image=v3",
		}},
	}.Run(t)
}
