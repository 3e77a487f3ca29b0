package tables

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A promotion that fails prints a rollback, if one would work.
func TestRollbackOfFailedPromotion(t *testing.T) {
	const promote = "promote -e prod --converge --yes"
	enginetest.Table{
		Given: `unit dev/app; unit dev/cron; unit prod/app; unit prod/cron; set prod spec.policy {promote: proven, services: independent}
			deploy dev`,
		Rows: []enginetest.Row{{
			Name:     "an independent service is restored alone",
			Given:    promote + "; release app v2; release cron v2; deploy dev; break prod/app",
			Succeeds: "! " + promote,
			Says:     "NEXT to restore the previous release: gitopsctr rollback -e prod --unit app --to",
		}, {
			Name:     "other services are restored together",
			Given:    "unset prod spec.policy.services; push; " + promote + "; release app v2; release cron v2; deploy dev; break prod/app",
			Succeeds: "! " + promote,
			Says:     "gitopsctr rollback -e prod --unit app,cron --to",
		}, {
			Name:     "a first release has nothing to return to",
			Given:    "break prod/app",
			Succeeds: "! " + promote,
			Then:     "omits gitopsctr rollback",
		}, {
			Name:     "a new Unit would stay, and fail again",
			Given:    promote + "; release app v2; unit dev/mail app; unit prod/mail app; deploy dev; break prod/mail",
			Succeeds: "! " + promote,
			Then:     "omits gitopsctr rollback",
		}},
	}.Run(t)
}
