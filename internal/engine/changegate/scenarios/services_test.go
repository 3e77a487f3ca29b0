package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// orders and billing share db, which reads dns of another environment.
func TestCandidateOfConnectedServices(t *testing.T) {
	enginetest.Table{
		Steps: candidateSteps,
		Given: `unset prod spec.promotion; unit prod/dns; deploy prod; unit dev/cron; unit dev/db; unit dev/orders db; unit dev/billing db
			var dev/db input {fromReceipt: {environment: prod, unit: dns, pointer: /outputs/release}}
			deploy dev; set dev spec.changeGate pullRequest
			hold -e dev --unit orders --reason audit; release dns v2; release orders v2; release billing v2; release cron v2; deploy prod`,
		Rows: []enginetest.Row{{
			Name:    "is not accepted with an edit",
			Given:   "apply -e dev --authored; edit; var units/cron.yaml size 9; amend",
			Refuses: checkDev,
			Says:    "it differs in units/cron.yaml",
			Allows:  "verify dev",
		}, {
			Name:     "a value of another environment waits like any change",
			Given:    "apply -e dev --authored; prints db is left out; checkout candidate",
			Succeeds: checkDev,
			Then:     "checkout main; merge dev; converge -e dev --yes; live dev/db v1 input=v1; live dev/cron v2",
		}},
	}.Run(t)
}

func TestRecordOfServices(t *testing.T) {
	const record = "candidate:.gitopsctr/services.json"
	enginetest.Table{
		Steps: candidateSteps,
		Given: "unit dev/app; unit dev/cron; deploy dev; set dev spec.changeGate pullRequest; release app v2; release cron v2; push",
		Rows: []enginetest.Row{{
			Name:     "is not written without content",
			Given:    "apply -e dev --authored; files candidate; omits services.json; checkout candidate",
			Succeeds: checkDev,
			Then:     "checkout main; merge dev; converge -e dev --yes; live dev/app v2; live dev/cron v2",
		}, {
			Name:     "has the declared services",
			Given:    "set dev spec.policy.serviceUnits {jobs: [cron]}; push; apply -e dev --authored; show " + record + "; stdout jobs; checkout candidate",
			Succeeds: checkDev,
			Then:     "checkout main; merge dev; converge -e dev --yes; live dev/app v2; live dev/cron v2",
		}, {
			Name: "has the left-out Units, and goes with their hold",
			Given: "hold -e dev --unit cron --reason audit; apply -e dev --authored; show " + record + `; stdout "cron"
				merge dev; lift-hold -e dev; apply -e dev --authored; files candidate; omits services.json; checkout candidate`,
			Succeeds: checkDev,
			Then:     "checkout main; merge dev; converge -e dev --yes; live dev/app v2; live dev/cron v2",
		}},
	}.Run(t)
}
