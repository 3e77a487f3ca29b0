package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRepairDrift(t *testing.T) {
	const repair = "converge -e dev --yes --repair-drift"
	enginetest.Table{
		// The policy allows deletions, so that only the repair itself refuses them.
		Given: "set dev spec.policy.destroy allow; unit dev/db; unit dev/app db; unit dev/cache; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "Units without drift do not run",
			Skips:  repair,
			Says:   "no drivers ran",
			Allows: "drift dev/cache manual; " + repair + "; ran dev/cache; live dev/cache v1",
		}, {
			Name:    "drift whose repair would destroy a resource",
			Given:   "drift dev/cache manual disk=1",
			Refuses: repair,
			Says:    "drift: cache",
			Allows:  "reconcile -e dev --unit cache --yes --reapply; live dev/cache v1",
		}, {
			Name:      "drift outside the selection",
			Given:     "drift dev/cache manual; drift dev/db manual",
			LeavesOut: repair + " --unit db",
			Says:      "repairing drift",
			Then:      "live dev/db v1; live dev/cache manual",
			Allows:    repair + "; live dev/cache v1",
		}, {
			Name:     "Units without a drift check stop no repair",
			Given:    "image dev/build; manifests dev/site; deploy dev; drift dev/cache manual",
			Succeeds: repair,
			Then:     "ran dev/cache",
		}, {
			Name:   "a repair that fails leaves the drift",
			Given:  "drift dev/cache manual; break dev/cache",
			Blocks: repair,
			Says:   "the Unit is broken…drift: cache",
			Allows: "mend dev/cache; " + repair + "; live dev/cache v1",
		}, {
			Name:   "a pending update that destroys a resource counts as drift",
			Given:  "var dev/cache disk 1; deploy dev; unset dev/cache spec.terraform.variables.disk; push",
			Blocks: repair,
			Says:   "drift: cache",
			Allows: "deploy dev; live dev/cache v1",
		}},
	}.Run(t)
}
