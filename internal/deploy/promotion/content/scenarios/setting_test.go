package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestSettingKeepsTheSharedContent(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: serviceSteps,
		Given: services,
		Rows: []enginetest.Row{{
			Name: "an unmerged hotfix stays after another service released their producer",
			Given: `branch-from fix orders/app; release orders-app fixed; finish Fix the app; deliver-approved --stack orders --hotfix fix
				release net z2; release orders-worker v2; deploy dev; deliver --stack billing --unit net; set prod/orders spec.parameters.replicas 9; push`,
			Succeeds: "deliver --stack orders --settings",
			Then: `live prod/orders/app fixed disk=t1 input=z2 size=9; live prod/orders/worker v1 disk=t1 input=z2 size=9
				live prod/billing/app v1 disk=t1 input=z2 size=1
				set prod spec.parameters.replicas 2; push; deliver --settings
				live prod/orders/app fixed disk=t1 input=z2 size=9; live prod/orders/worker v1 disk=t1 input=z2 size=9
				live prod/billing/app v1 disk=t1 input=z2 size=2`,
		}, {
			Name: "an extra input is its own file",
			Given: `write limits/prod high; push; release web v2; var dev/web image i2; deploy dev; deliver --unit web --settings
				live prod/web v1 image=i1 input=z1 size=small; limit high; write limits/prod higher; push`,
			Succeeds: "deliver --unit web --settings",
			Then:     "live prod/web v1 image=i1 input=z1 size=small; limit higher",
		}, {
			Name: "a new input does not cost a hotfix that lacks it",
			Given: `write limits/prod high; push; release web v2; deploy dev; deliver --unit web --settings
				branch-from fix web; release web fixed; finish Fix the login; deliver-approved --unit web --hotfix fix
				write limits/burst higher; set prod/web spec.source.extraInputs [limits/prod, limits/burst]; push`,
			Succeeds: "deliver --unit web --settings",
			Then:     "live prod/web fixed image=i1 input=z1 size=small; limit high",
		}, {
			Name: "a directory that the source has not deployed",
			Given: `files-of site; set dev/web spec.source.path modules/site; set prod/web spec.source.path modules/site
				var prod/web size large; push`,
			Refuses: "promote -e prod --unit web --settings",
			Says:    "web cannot be promoted: its kind or directory has changed since its last release to prod",
			Allows:  "deploy dev; deliver --unit web; live prod/web v1 image=i1 input=z1 size=large",
		}, {
			Name:    "a directory of the source that the Unit does not run",
			Given:   "set prod/web spec.source.path modules/orders-app; var prod/web size large; push",
			Refuses: "promote -e prod --unit web --settings",
			Says:    "web cannot be promoted: its document names shared files that it does not run",
			Allows:  "deliver --unit web; live prod/web v1 image=i1 input=z1 size=large",
		}},
	}.Run(t)
}
