package tables

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestStageThatCannotLeaveOutAHeldService(t *testing.T) {
	enginetest.Table{
		Steps: stageSteps,
		Given: twoStages + "; independent dev; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "does not start",
			Given:  "hold -e dev --unit app --reason audit; release app v2; var prod/cron size 2; push",
			Skips:  "next-stage",
			Prints: "stops at prod: app: …the services of prod are not independent",
			Then:   "omits starts",
			Allows: "independent prod; push; next-stage; stdout starts prod",
		}},
	}.Run(t)
}
