package scenarios

import (
	"maps"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// tenants has one Stack per customer: acme and bank in dev, and corp in prod. Their Units api and web run modules/acme and modules/bank.
const tenants = `stack dev/acme; stack dev/bank; stack prod/corp; unit dev/cron; unit prod/cron
	set template spec.unitTemplates.api.spec.source.path modules/acme; set template spec.unitTemplates.web.spec.source.path modules/bank
	set prod spec.policy {promote: proven}; tag v1; deploy dev; roll-out`

func tenantSteps() map[string]enginetest.Step {
	steps := adviceSteps()
	maps.Copy(steps, releaseSteps)
	steps["fail"] = enginetest.Macro("push; break dev/$1; ! converge -e dev --yes; mend dev/$1")
	steps["roll-back-bank"] = enginetest.Macro("rollback -e dev --service bank --to previous --reason slow --converge --yes")
	return steps
}

func TestOtherCounterpartVetoes(t *testing.T) {
	const (
		promote    = "promote -e prod --converge --yes"
		corp       = promote + " --service corp"
		failed     = "bank/api failed in dev with the release that corp/api would get"
		rolledBack = "dev has rolled back bank/api from the release that corp/api would get: slow"
		image      = "{fromArtifact: {unit: image, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/main/uri}}"
	)
	enginetest.Table{
		Steps: tenantSteps(),
		Given: tenants,
		Rows: []enginetest.Row{{
			Name:      "it failed",
			Given:     "release acme v2; release cron v2; fail bank/api",
			LeavesOut: promote,
			Says:      "corp is left out: " + failed,
			Allows:    "live prod/corp/api v1; live prod/cron v2; deploy dev; roll-out; live prod/corp/api v2",
		}, {
			Name:    "it failed, and the service is named",
			Given:   "release acme v2; release cron v2; fail bank/api",
			Refuses: corp,
			Says:    failed,
			Allows:  "roll-out --service cron; live prod/cron v2",
		}, {
			Name:    "its consumer failed",
			Given:   "release acme v2; fail bank/web",
			Refuses: corp,
			Says:    "bank/web failed in dev",
			Allows:  "deploy dev; roll-out; live prod/corp/api v2",
		}, {
			Name:      "it was rolled back",
			Given:     "release acme v2; release cron v2; deploy dev; roll-back-bank",
			LeavesOut: promote,
			Says:      rolledBack,
			Allows:    "live prod/corp/api v1; release acme v3; deploy dev; roll-out; live dev/bank/api v1; live prod/corp/api v3",
		}, {
			Name:    "it was rolled back, and the hold is lifted",
			Given:   "release acme v2; deploy dev; roll-back-bank; lift-hold -e dev --service bank",
			Refuses: corp,
			Says:    rolledBack,
			Allows:  "deploy dev; live dev/bank/api v2; roll-out; live prod/corp/api v2",
		}, {
			Name:    "it was rolled back while the plan waited",
			Given:   "release acme v2; deploy dev; plan-promotion; roll-back-bank",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    rolledBack,
			Allows:  "deploy dev --lift-hold; publish-plan; live prod/corp/api v2",
		}, {
			Name:    "it failed with a named release, and runs a later one",
			Given:   "release acme v2; tag v2; fail bank/api; release acme v3; tag v3; deploy dev",
			Refuses: corp + " --release v2",
			Says:    failed,
			Allows:  corp + " --release v3; live prod/corp/api v3",
		}, {
			Name:    "it was rolled back from a text of the template",
			Given:   "set template spec.unitTemplates.api.spec.terraform.variables.size big; deploy dev; roll-back-bank",
			Refuses: corp,
			Says:    rolledBack,
			Allows:  "deploy dev --lift-hold; roll-out; live prod/corp/api v1 size=big",
		}, {
			Name: "it failed with an image",
			Given: "image dev/image; image prod/image; set template spec.unitTemplates.api.spec.terraform.variables.image " + image + `
				deploy dev; roll-out; release image v2; deploy dev; drift dev/bank/api v0; break dev/bank/api; ! reconcile -e dev --unit bank/api --reapply`,
			Refuses: promote + " --service image",
			Says:    failed,
			Allows:  "mend dev/bank/api; deploy dev; roll-out; omits left out",
		}, {
			Name: "a direct Unit was rolled back from a promoted value",
			Given: `unit dev/eu; unit dev/us; unit prod/ap; set dev/us spec.source.path modules/eu; set prod/ap spec.source.path modules/eu
				var dev/eu size 1; var dev/us size 1; var prod/ap size {fromPromotion: {unit: eu}}; deploy dev; roll-out
				var dev/eu size 2; var dev/us size 2; deploy dev; rollback -e dev --unit us --to previous --reason slow --converge --yes`,
			Refuses: promote + " --unit ap",
			Says:    "dev has rolled back us from the release that ap would get",
			Allows:  "var dev/eu size 3; deploy dev; roll-out; live prod/ap v1 size=3",
		}, {
			Name: "not if it is pinned to another version",
			Given: `set dev/bank spec.overrides {api: {source: {revision: ${v1}}}}; release acme v2; deploy dev
				drift dev/bank/api v0; break dev/bank/api; ! reconcile -e dev --unit bank/api --reapply`,
			Succeeds: promote,
			Then:     "live prod/corp/api v2",
		}, {
			Name:     "not if it is held on another version",
			Given:    "hold -e dev --service bank --reason audit; release acme v2; deploy dev",
			Succeeds: promote,
			Then:     "live dev/bank/api v1; live prod/corp/api v2",
		}, {
			Name:     "not if it failed with another version",
			Given:    "drift dev/bank/api v0; break dev/bank/api; ! reconcile -e dev --unit bank/api --reapply; release acme v2; push; converge -e dev --service acme --yes",
			Succeeds: promote,
			Then:     "live prod/corp/api v2",
		}, {
			Name:     "not if it has yet to run the release",
			Given:    "release acme v2; push; apply -e dev --authored; converge -e dev --service acme --yes",
			Succeeds: promote,
			Then:     "live dev/bank/api v1; live prod/corp/api v2",
		}, {
			Name:     "not if the target has the release already",
			Given:    "release acme v2; deploy dev; roll-out; roll-back-bank; release cron v2; deploy dev",
			Succeeds: promote,
			Then:     "omits left out; live prod/cron v2",
		}, {
			Name:     "not for a Unit whose name the source has",
			Given:    "stack prod/acme; push; roll-out; release acme v2; fail bank/api",
			Succeeds: promote,
			Then:     "live prod/acme/api v2; live prod/corp/api v1",
		}, {
			Name:     "not for a candidate that was proposed before",
			Given:    "set prod spec.changeGate pullRequest; release acme v2; deploy dev; promote -e prod; roll-back-bank; checkout candidate",
			Succeeds: "check-candidate --head ${candidate} --base ${desired/prod}",
			Then:     "checkout main; merge prod; converge -e prod --yes; live prod/corp/api v2",
		}, {
			Name:     "its rollback names the promoted tenant",
			Given:    "release acme v2; deploy dev; roll-out",
			Succeeds: "rollback -e dev --service bank --to previous --reason slow --converge --yes",
			Says:     "prod still runs the withdrawn release of corp/api",
			Then:     "follow to restore the previous release; live prod/corp/api v1",
		}},
	}.Run(t)
}
