package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestConvergeOfOneService(t *testing.T) {
	enginetest.Table{
		Given: "neighbours dev; push",
		Rows: []enginetest.Row{{
			Name:     "it includes only the producers that the environment lacks",
			Given:    "plan -e dev --stack orders; stdout INCLUDES net is deployed too: orders/app depends on it",
			Succeeds: "converge -e dev --stack orders --yes",
			Says:     "INCLUDES net is deployed too",
			Then:     "ran dev/net dev/orders/app",
		}, {
			Name: "other edits are not even published",
			Given: `deploy dev; release net z2; release orders v2; release billing v2; push
				plan -e dev --stack orders --out ${dir}/plan.json; stdout PLANNED: 1 to change`,
			Succeeds: "converge -e dev --stack orders --yes --reviewed ${dir}/plan.json",
			Then: `deploy dev --authored=false; live dev/orders/app v2 input=z1; live dev/billing/app v1 input=z1
				live dev/net z1 size=d1`,
		}, {
			Name:     "a producer keeps its hold",
			Given:    "deploy dev; release net z2; release billing v2; hold -e dev --unit net --unit billing --reason audit; push",
			Succeeds: "converge -e dev --stack billing --lift-hold --yes",
			Then:     "deploy dev; stderr RESULT HELD: net left out; live dev/billing/app v2 input=z1; live dev/net z1 size=d1",
		}, {
			Name: "a service that needs a new output of a held one stops no third service",
			Given: `deploy dev; hold -e dev --unit net --reason audit; offer-size dev/net; read-size dev/billing; release orders v2
				push`,
			LeavesOut: "converge -e dev --yes",
			Says:      "billing is left out: …net",
			Then:      "live dev/billing/app v1 input=z1; live dev/orders/app v2 input=z1",
			Allows:    "deploy dev --lift-hold; live dev/billing/app v1 input=z1 size=d1",
		}, {
			Name: "a new Unit of the template cannot reach one Stack alone",
			Given: `deploy dev
				set template spec.unitTemplates.smoke {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}
				set template spec.unitTemplates.smoke.spec.inputs.ZONE {fromReceipt: {unit: app, pointer: /outputs/input}}; push`,
			Refuses: "converge -e dev --stack orders --yes",
			Says:    "also changes billing/smoke",
			Allows:  "deploy dev --stack orders --unit billing/smoke",
		}},
	}.Run(t)
}

func TestConvergeOfOneUnit(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/net; unit dev/app net; unit dev/other; push",
		Rows: []enginetest.Row{{
			Name:      "--with-dependencies=false leaves out its producer",
			LeavesOut: "converge -e dev --authored --unit app --with-dependencies=false --yes",
			Says:      "RESULT WAIT: 0/1 units clean… waiting: app… no drivers ran",
			Allows: `deploy dev --authored --unit app; stderr RESULT CLEAN: 2/2 units; ran dev/net dev/app; status -e dev
				stdout WAIT other… reason not applied`,
		}, {
			Name:  "without documents, its producers are those that the desired document was resolved from",
			Given: "deploy dev; release net v2; push; apply -e dev --authored",
			Skips: "converge -e dev --authored=false --unit app --with-dependencies=false --yes",
			Says:  "no drivers ran",
			Allows: `deploy dev --authored=false --unit app; ran dev/net; deploy dev --authored --unit app
				stderr RESULT CLEAN: 2/2 units; ran dev/app`,
		}},
	}.Run(t)
}
