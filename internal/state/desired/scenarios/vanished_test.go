package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestOutputThatAnotherServiceNoLongerHas(t *testing.T) {
	const converge = "converge -e dev --yes"
	enginetest.Table{
		Given: `unit dev/db; unit dev/app db; set dev spec.policy {serviceUnits: {data: [db], orders: [app]}}; deploy dev
			checkout observed/dev; unset units/db.yaml status.result.outputs.release; push; checkout main`,
		Rows: []enginetest.Row{{
			Name:     "a consumer that still reads it gets a warning",
			Given:    "release app v2; push",
			Succeeds: converge,
			Then:     "prints app keeps the last value of release, which db no longer has; live dev/app v2 input=v1",
		}, {
			Name:     "a consumer that no longer reads it gets none",
			Given:    "var dev/app input none; push",
			Succeeds: converge,
			Then:     "omits keeps the last value; live dev/app v1 input=none",
		}},
	}.Run(t)
}
