package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestVerifyOfAPendingUnit(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; push; apply -e dev --authored",
		Rows: []enginetest.Row{{
			Name:   "a Unit that never ran waits",
			Skips:  "verify -e dev",
			Prints: "READY app: not verified, since its desired document was not run yet …run converge first",
			Then:   "stdout RESULT WAIT: 0/1 units clean… waiting: app… no drivers ran",
			Allows: "deploy dev --authored=false; verify -e dev; stdout CLEAN app: no drift",
		}, {
			Name:   "JSON calls a changed document waiting",
			Given:  "deploy dev; release app v2; push; apply -e dev --authored",
			Skips:  "verify -e dev --output json",
			Prints: `"result": "waiting"…"outcome": "waiting"`,
			Then:   "omits DRIFT",
			Allows: "deploy dev --authored=false; drift dev/app manual; ! verify -e dev; stdout DRIFT app: 1 to update",
		}},
	}.Run(t)
}
