package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestCommandDropsNoFlag(t *testing.T) {
	const reapply = "reconcile -e dev --reapply --yes --unit api --unit "
	enginetest.Table{
		Given: "unit dev/api; unit dev/web; deploy dev; drift dev/api manual",
		Rows: []enginetest.Row{{
			Name: "a second Unit", Refuses: reapply + "web", Exit: cli.ExitUsage, Says: "--unit takes one value…once for each Unit",
			Allows: reapply + "api; live dev/api v1",
		}, {
			Name: "a second environment", Refuses: "hold -e dev -e prod --reason audit", Exit: cli.ExitUsage,
			Says: "--environment takes one value…once for each environment", Allows: "status -e prod -e dev; hold -e dev -e dev --reason audit",
		}, {
			Name: "drift that no check would find", Skips: "converge -e dev --yes --fail-on drift", Says: "--fail-on drift has no effect…gitopsctr verify",
			Allows: "converge -e dev --yes --fail-on drift --repair-drift; omits has no effect; live dev/api v1",
		}},
	}.Run(t)
}
