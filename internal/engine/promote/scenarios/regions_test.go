package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// eu and prod are both promoted from dev. eu gets each release first.
func TestRollbackInAnotherTargetOfTheSource(t *testing.T) {
	hosttest.Long(t)
	const (
		because = "is left out: it would get the release that eu rolled back on…: errors…select the service by name"
		appV2   = "release app v2; tag v2; to-eu; "
	)
	steps := adviceSteps()
	steps["to-eu"] = enginetest.Macro("deploy dev; promote -e eu --converge --yes")
	steps["undo"] = func(w *enginetest.World, service string) {
		w.Do("rollback -e eu --to previous --reason errors --converge --yes --service " + service)
	}
	enginetest.Table{
		Steps: steps,
		Given: `set prod spec.policy {promote: proven}; copy prod deployment/environments/eu/environment.yaml; set eu metadata.name eu
			both unit app; unit eu/app; both unit cron; unit eu/cron; both stack shop; stack eu/shop
			var dev/cron image i1; var eu/cron image {fromPromotion: {}}; var prod/cron image {fromPromotion: {}}; start; to-eu`,
		Rows: []enginetest.Row{{
			Name:      "until the service is named",
			Given:     "release shop v2; " + appV2 + "undo app; status -e prod; prints app " + because,
			LeavesOut: ship,
			Says:      "app " + because,
			Allows: `live prod/app v1; live prod/shop/api v2; ship --service app
				prints RETURNS app gets the release that eu rolled back; live prod/app v2`,
		}, {
			Name:      "a named release, although a fix has followed",
			Given:     appV2 + "undo app; release app v3; deploy dev",
			LeavesOut: ship + "--release v2",
			Says:      "app " + because,
			Allows:    "live prod/app v1; ship; omits left out; live prod/app v3",
		}, {
			Name:      "until the sibling takes it again",
			Given:     appV2 + "undo app; lift-hold -e eu",
			LeavesOut: ship,
			Says:      "app " + because,
			Allows:    "live prod/app v1; promote -e eu --service app --converge --yes; ship; live prod/app v2",
		}, {
			Name:      "a setting is no fix, and neither is the lift of a freeze",
			Given:     appV2 + "undo app; var prod/app size 2; push; hold -e prod --reason freeze",
			LeavesOut: ship + "--lift-hold",
			Says:      "app is left out: it would get the release that eu rolled back",
			Allows:    "live prod/app v1; ship --lift-hold --service app; live prod/app v2 size=2",
		}, {
			Name:      "a promoted value",
			Given:     "var dev/cron image i2; to-eu; undo cron",
			LeavesOut: ship,
			Says:      "cron " + because,
			Allows:    "live prod/cron v1 image=i1; var dev/cron image i3; deploy dev; ship; live prod/cron v1 image=i3",
		}, {
			Name:      "a Stack whose second Unit never got the release, until its template changes",
			Given:     "release shop v2; deploy dev; break eu/shop/api; ! promote -e eu --converge --yes; mend eu/shop/api; undo shop",
			LeavesOut: ship,
			Says:      "shop " + because,
			Allows: `live prod/shop/api v1; set template spec.unitTemplates.api.spec.terraform.variables.size 2; deploy dev; ship
				live prod/shop/api v2 size=2`,
		}, {
			Name:      "an edit of the template",
			Given:     "set template spec.unitTemplates.api.spec.terraform.variables.size 2; to-eu; undo shop",
			LeavesOut: ship,
			Says:      "shop " + because,
			Allows:    "live prod/shop/api v1; release shop v2; deploy dev; ship; live prod/shop/api v2 size=2",
		}, {
			Name:      "the sibling's Unit has another name",
			Given:     "rename eu/app site; to-eu; " + appV2 + "undo site",
			LeavesOut: ship,
			Says:      "app " + because,
			Allows:    "live prod/app v1",
		}, {
			Name: "an image that is built again from the same code",
			Given: `image dev/web; image eu/web; image prod/web; write copied/README.md one; to-eu; ship; release web v2; to-eu; undo web
				write copied/README.md two; deploy dev`,
			LeavesOut: ship,
			Says:      "web " + because,
			Allows:    "ran none; release web v3; deploy dev; ship; ran prod/web",
		}, {
			Name:    "a plan that waited during the rollback",
			Given:   appV2 + "plan-promotion; undo app",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "app cannot be promoted: it would get the release that eu rolled back",
			Allows:  "plan-promotion --service app; publish-plan; live prod/app v2",
		}, {
			Name:      "a gate verifies the candidate without it",
			Given:     "gate prod; release shop v2; " + appV2 + "undo app",
			LeavesOut: "promote -e prod",
			Says:      "app " + because,
			Allows:    "accept prod; converge -e prod --yes; live prod/app v1; live prod/shop/api v2",
		}, {
			Name:     "the target has the release already",
			Given:    appV2 + "ship; undo app; var prod/app size 2; push",
			Succeeds: ship,
			Then:     "omits rolled back; live prod/app v2 size=2",
		}, {
			Name:     "the sibling has rolled back only its setting",
			Given:    appV2 + "var eu/app size 9; to-eu; undo app",
			Succeeds: ship,
			Then:     "omits rolled back; live prod/app v2",
		}, {
			Name:     "the target lifts the hold of its own rollback",
			Given:    appV2 + "ship; undo app; rollback -e prod --to previous --reason too --converge --yes --service app",
			Succeeds: ship + "--lift-hold",
			Says:     "RETURNS for app",
			Then:     "live prod/app v2",
		}},
	}.Run(t)
}
