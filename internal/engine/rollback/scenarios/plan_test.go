package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestPlanShowsTheReadersOfOtherServices(t *testing.T) {
	const (
		back     = "rollback -e dev --unit net --to previous --reason errors"
		releases = "deploy dev; release net v2; deploy dev"
		planned  = "unchanged " + back + " --plan; "
	)
	enginetest.Table{
		Given: "unit dev/net; unit dev/other; set dev spec.policy {services: named, serviceUnits: {net: [net], other: [other]}}",
		Rows: []enginetest.Row{{
			Name: "a Stack",
			Given: "stack dev/shop; set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: net, pointer: /outputs/release}}; " +
				releases + "; " + planned + "prints PLANNED: 2 to change",
			Succeeds: back + " --converge --yes",
			Then:     "live dev/net v1; live dev/shop/api v1 input=v1",
		}, {
			Name:     "a direct Unit",
			Given:    "unit dev/app net; set dev spec.policy.serviceUnits.app [app]; " + releases + "; " + planned + "prints PLANNED: 2 to change",
			Succeeds: back + " --converge --yes",
			Then:     "ran dev/net dev/app; live dev/app v1 input=v1",
		}, {
			Name:     "behind a change gate",
			Given:    "unit dev/app net; set dev spec.policy.serviceUnits.app [app]; " + releases + "; set dev spec.changeGate pullRequest; push",
			Succeeds: back + " --plan",
			Then:     "prints PLANNED: 2 to change",
		}, {
			Name:     "a reader whose value stays",
			Given:    "unit dev/app net; set dev spec.policy.serviceUnits.app [app]; deploy dev; var dev/net size 2; deploy dev; " + planned + "prints PLANNED: 1 to change",
			Succeeds: back + " --converge --yes",
			Then:     "live dev/net v1; live dev/app v1 input=v1",
		}},
	}.Run(t)
}
