package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A promotion without a selection leaves out the services that are not ready, and releases the others.
func TestServiceIsNotReady(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: twoServices,
		Rows: []enginetest.Row{{
			Name:      "it failed in the source",
			Given:     "release cron v2; push; break dev/cron; ! converge -e dev --yes",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "cron failed in dev",
			Allows:    "live prod/cron v1; live prod/app v2; mend dev/cron; deploy dev; roll-out; live prod/cron v2",
		}, {
			Name:      "it waits for an approval in the source",
			Given:     "var dev/cron disk 1; set dev spec.policy.destroy approve; deploy dev; unset dev/cron spec.terraform.variables.disk; release cron v2; push; ! converge -e dev --yes",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "cron is blocked in dev approve its deployment there first",
			Allows:    "live prod/cron v1; ! converge -e dev --yes; deploy dev --approve ${code}; roll-out; live prod/cron v2",
		}, {
			Name:    "it is named and has not run in the source",
			Given:   "release cron v2; push; apply -e dev --authored",
			Refuses: "promote -e prod --unit cron",
			Says:    "environment dev is not clean",
			Allows:  "roll-out --unit app; live prod/app v2",
		}, {
			Name:    "no service has run in the source",
			Given:   "release cron v2; release app v3; push; apply -e dev --authored",
			Refuses: "promote -e prod",
			Says:    "no service is ready to be promoted from dev…app is left out: dev has yet to deploy app",
			Allows:  "deploy dev --unit app; roll-out; live prod/app v3; live prod/cron v1",
		}, {
			Name:      "the source has rolled it back",
			Given:     "release app v3; deploy dev; rollback -e dev --to previous --unit app --reason bad --converge --yes",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "dev has rolled back app: bad; to promote it anyway, select the service by name",
			Allows:    "live prod/app v1; roll-out --unit app; live prod/app v2",
		}, {
			Name:      "the source runs an unmerged commit",
			Given:     "checkout topic main; release cron trial; deploy dev; checkout main",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "dev runs commits that main lacks: … merge them into main first to promote it anyway, select the service by name",
			Allows:    "live prod/cron v1; live prod/app v2; checkout main topic; push; roll-out; live prod/cron trial",
		}, {
			Name:      "it would lose a hotfix",
			Given:     "hotfix app",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "app would lose commits that dev does not run: … to keep them, merge them into main, and promote again once dev runs them to promote it anyway",
			Allows:    "live prod/app fixed; roll-out --unit app; live prod/app v2",
		}, {
			Name:      "it would lose a hotfix that is merged, but not deployed in the source",
			Given:     "hotfix app; release app fixed; push",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "app would lose commits that dev does not run: … to keep them, promote again once dev runs them to promote it anyway",
			Allows:    "deploy dev; promote -e prod --converge --yes; omits left out; live prod/app fixed",
		}, {
			Name:      "it is held",
			Given:     "hold -e prod --unit cron --reason incident; release cron v2; deploy dev",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "cron…incident",
			Allows:    "live prod/cron v1; live prod/app v2; roll-out --lift-hold; live prod/cron v2",
		}},
	}.Run(t)
}

func TestServiceNeedsAnother(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: twoServices + newOutput,
		Rows: []enginetest.Row{{
			Name:    "it is named alone",
			Refuses: "promote -e prod --unit cron",
			Says:    "cron cannot be promoted:",
			Allows:  "roll-out --unit cron --unit app; live prod/cron v1 input=2",
		}, {
			Name:    "the other is held",
			Given:   "hold -e prod --unit app --reason incident",
			Refuses: "promote -e prod",
			Says:    "no service is ready to be promoted from dev",
			Allows:  "roll-out --lift-hold; live prod/cron v1 input=2",
		}},
	}.Run(t)
}

// newOutput makes cron read an output that app has only in dev so far.
const newOutput = `
	set prod spec.policy.serviceUnits {app: [app], cron: [cron]}
	var dev/app size 2; set dev/app spec.terraform.observeOutputs [release, size]
	var prod/app size 2; set prod/app spec.terraform.observeOutputs [release, size]
	var dev/cron input {fromReceipt: {unit: app, pointer: /outputs/size}}
	var prod/cron input {fromReceipt: {unit: app, pointer: /outputs/size}}
	deploy dev`

func TestRolledBackReleaseDoesNotReturn(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: twoServices + "; roll-out; rollback -e prod --to previous --unit app --reason bad --converge --yes; lift-hold -e prod",
		Rows: []enginetest.Row{{
			Name:      "until it is named",
			Given:     "release cron v2; deploy dev",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "it would get the release that prod rolled back on…: bad…to promote it anyway, select the service by name",
			Allows: `live prod/app v1; live prod/cron v2; promote -e prod --unit app; prints RETURNS for app, this brings back; deploy prod
				live prod/app v2`,
		}, {
			Name:      "until its files change",
			Given:     "var prod/app size 2; push",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "it would get the release that prod rolled back",
			Allows:    "live prod/app v1; release app v3; deploy dev; roll-out; live prod/app v3 size=2",
		}, {
			Name:    "until its service gets new files",
			Given:   "set prod spec.policy.serviceUnits {shop: [app, cron]}; push",
			Refuses: "promote -e prod",
			Says:    "no service is ready…it would get the release that prod rolled back",
			Allows:  "release cron v2; deploy dev; roll-out; live prod/app v2",
		}},
	}.Run(t)
}

// The files and the settings that a rollback took back are followed separately. shop and app had both, and blog only a setting.
func TestHalfOfRolledBackRelease(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: `stack dev/shop; stack prod/shop; stack dev/blog; stack prod/blog; unit dev/app; unit prod/app
			set prod spec.policy {promote: proven}; deploy dev; roll-out; release shop bad; release app bad
			var prod/app size 3; set prod/shop spec.overrides.api.terraform.variables.size 3
			set prod/blog spec.overrides.api.terraform.variables.size 0; deploy dev; roll-out
			rollback -e prod --to previous --reason errors --converge --yes; lift-hold -e prod; omits RETURNS
			var prod/app size 5; replace prod/shop 3 5; release blog v2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:      "its files with other settings",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "app is left out: it would get the release that prod rolled back…shop is left out: it would get the release",
			Allows: `prints RETURNS for blog/api, this brings back the setting terraform.variables.size of the release that prod rolled back on…: errors
				live prod/shop/api v1; live prod/app v1; live prod/blog/api v2 size=0`,
		}, {
			Name:      "its files behind a gate",
			Given:     "roll-out; release shop v1; set prod spec.changeGate pullRequest; deploy dev",
			LeavesOut: "promote -e prod",
			Says:      "app is left out",
			Allows: `omits RETURNS; omits shop is left out; merge prod; deploy prod; live prod/shop/api v1 size=5; live prod/app v1
				live prod/blog/api v2 size=0; promote -e prod --unit app
				prints RETURNS for app, this brings back the release that prod rolled back`,
		}},
	}.Run(t)
}
