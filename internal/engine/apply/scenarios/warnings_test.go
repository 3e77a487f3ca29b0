package scenarios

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
			Says:   "this commit loosens the policy of dev, which takes effect only once it is on main",
			Allows: "checkout main HEAD; push; plan -e dev; omits loosens",
		}},
	}.Run(t)
}

func TestWarningAboutALift(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/app; image dev/img app; unit dev/cron; image dev/img cron; unit dev/db; deploy dev; mark good desired/dev
			release db v2; release img v2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:   "that brings back a rolled-back release",
			Given:  "rollback -e dev --unit db --to-desired-revision ${good} --reason slow --converge --yes",
			Skips:  "apply -e dev --authored --lift-hold --dry-run",
			Says:   "for db, this brings back the release that dev rolled back on…: slow",
			Allows: "release db v3; deploy dev --lift-hold; omits brings back; live dev/db v3",
		}, {
			Name:   "that brings back a rolled-back Artifact",
			Given:  "rollback -e dev --unit app --to-desired-revision ${good} --reason slow --converge --yes",
			Skips:  "apply -e dev --authored --lift-hold --dry-run",
			Says:   "img still has the build that was rolled back",
			Allows: "release img v3; deploy dev --lift-hold; omits still has the build; live dev/app v1 image=v3",
		}},
	}.Run(t)
}

func TestWarningAboutMergedCode(t *testing.T) {
	const fix = "checkout main; release billing v2; commit Fix; deploy dev; checkout feature"
	enginetest.Table{
		Given: `unit dev/db; unit dev/orders db; unit dev/billing db; stack dev/shop; deploy dev
			checkout feature main; release orders trial; push`,
		Rows: []enginetest.Row{{
			Name:     "converge",
			Given:    fix,
			Succeeds: "converge -e dev --yes --quiet",
			Says:     `DROPS this removes commits from billing that dev has now: … "Fix"`,
			Then:     "omits removes commits from orders; omits removes commits from billing, orders; live dev/billing v1 input=v1; live dev/orders trial input=v1",
		}, {
			Name:     "apply of a Stack",
			Given:    "checkout main; release shop v2; commit Fix; deploy dev; checkout feature",
			Succeeds: "apply -e dev --authored",
			Says:     `DROPS this removes commits from shop/api… that dev has now: … "Fix"`,
		}, {
			Name:     "a Unit that waits for its producer",
			Given:    fix + "; release db v2; push",
			Succeeds: "converge -e dev --yes",
			Says:     `DROPS this removes commits from billing that dev has now: … "Fix"`,
		}, {
			Name:     "behind a change gate",
			Given:    fix + "; checkout main; set dev spec.changeGate pullRequest; push; checkout feature",
			Succeeds: "apply -e dev --authored",
			Says:     `DROPS this removes commits from billing that dev has now: … "Fix"`,
		}, {
			Name:     "the branch has a copy of the fix",
			Given:    fix + "; release billing v2; push",
			Succeeds: "converge -e dev --yes",
			Then:     "omits DROPS; live dev/billing v2 input=v1",
		}, {
			Name:     "the fix does not run yet",
			Given:    "checkout main; release billing v2; push; checkout feature",
			Succeeds: "converge -e dev --yes",
			Then:     "omits DROPS",
		}, {
			Name:     "the code of another branch is not merged",
			Given:    "checkout other main; release billing trial; deploy dev; checkout main; write README text; push; checkout feature",
			Succeeds: "converge -e dev --yes",
			Then:     "omits DROPS; live dev/billing v1 input=v1",
		}, {
			Name:    "a promotion is refused, and not stale",
			Given:   "checkout main; unit prod/db; push; checkout topic main; release orders trial; push; checkout main; release db v2; deploy dev; promote -e prod; checkout topic",
			Refuses: "promote -e prod --converge --yes",
			Says:    "prod does not get the new files of db, because they lack commits that it has now",
			Allows:  "promote -e prod --converge --yes --allow-older-source; omits STALE; prints DROPS; live prod/db v1",
		}},
	}.Run(t)
}
