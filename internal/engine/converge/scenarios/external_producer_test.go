package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestProducerInAnotherEnvironment(t *testing.T) {
	enginetest.Table{
		Given: `environment shared; set shared spec.refs {desired: platform/desired, observed: platform/observed}; unit shared/dns
			unit dev/app; unit prod/app
			var dev/app input {fromReceipt: {environment: shared, unit: dns, pointer: /outputs/release}}
			var prod/app input {fromReceipt: {environment: shared, unit: dns, pointer: /outputs/release}}; push`,
		Rows: []enginetest.Row{{
			Name:      "the consumer waits for it, and does not deploy it",
			LeavesOut: "converge -e dev --yes",
			Says:      "WAIT app: producer is not deployed: shared:dns …converge it first",
			Then:      "branches; omits platform/",
			Allows:    "deploy shared; deploy dev; live dev/app v1 input=v1",
		}, {
			Name:     "both ends show the reference",
			Given:    "deploy shared; deploy dev",
			Succeeds: "describe unit app -e dev",
			Prints:   "Reads from: shared:dns",
			Then: `describe unit dns -e shared; stdout Read by: dev:app; dependencies -e dev --unit app; stdout └── shared:dns
				dependencies -e dev --unit app --from desired; stdout └── shared:dns`,
		}, {
			Name: "another Unit of that environment may name it too, and does not concern the consumer",
			Given: `deploy shared; deploy dev; unit shared/other
				var shared/other input {fromReceipt: {environment: shared, unit: dns, pointer: /outputs/release}}; push`,
			Succeeds: "converge -e shared --yes",
			Then:     "live shared/other v1 input=v1; unchanged deploy dev",
		}, {
			Name: "its pending change makes a plan approximate",
			Given: `echo shared/zone; var dev/app input.fromReceipt {environment: shared, unit: zone, pointer: /outputs/value}
				set shared/zone spec.inputs.VALUE one; deploy shared; deploy dev; set shared/zone spec.inputs.VALUE two; push
				apply -e shared --authored`,
			Succeeds: "plan -e dev",
			Prints:   "¶…APPROX app…shared:zone.value",
		}, {
			Name:    "its new value is pending work in every verdict, until a converge or a promotion reads it",
			Given:   "deploy shared; deploy dev; release dns v2; deploy shared",
			Refuses: "promote --from-environment dev --to-environment prod --authored --yes",
			Says:    "dev is not clean…shared:dns has changed",
			Then: `status -e dev; stdout WAIT app …shared:dns has changed /outputs/release; get units -e dev; stdout ¶app …WAIT
				deploy dev --authored=false; stderr RESULT WAIT; verify -e dev; stdout RESULT WAIT: 0/1 units clean; plan -e dev
				stdout 1 to update`,
			Allows: `deploy dev; stderr upstream observations changed: shared:dns; live dev/app v1 input=v2
				promote --from-environment dev --to-environment prod --authored --yes; show desired/prod:units/app.yaml; stdout input: v2`,
		}, {
			Name:     "a rollback pins the old value",
			Given:    "deploy shared; deploy dev; mark good desired/dev; release dns v2; deploy shared; deploy dev",
			Succeeds: "rollback -e dev --to ${good} --reason test --yes",
			Then:     "deploy dev; live dev/app v1 input=v1; status -e dev; stdout shared:dns has changed",
		}},
	}.Run(t)
}

func TestCandidateWithAValueOfAnotherEnvironment(t *testing.T) {
	enginetest.Table{
		Steps: sharedSteps,
		Given: `environment shared; unit shared/dns; unit shared/other; unit dev/app; unit dev/edge; offer-size dev/app
			var dev/app size {fromReceipt: {environment: shared, unit: dns, pointer: /outputs/release}}
			var dev/edge input {fromReceipt: {unit: app, pointer: /outputs/size}}; gate dev
			deploy shared --unit dns; apply -e dev --authored --gate-covers chain; mark proposed candidate
			deploy shared; unchanged apply -e dev --authored --gate-covers chain; stdout ${proposed}
			release dns v2; deploy shared`,
		Rows: []enginetest.Row{{
			Name:    "an edited value is refused, and the pinned one is replayed",
			Given:   "checkout edited candidate; var units/app.yaml size edited; amend",
			Refuses: "check-candidate --head ${HEAD} --base ${desired/dev}",
			Says:    "differs in units/app.yaml",
			Allows:  "checkout main; accept dev; show desired/dev:units/app.yaml; stdout size: v1",
		}, {
			Name: "a Receipt that the environment never had is refused",
			Given: `checkout edited candidate
				forge-receipt; amend`,
			Refuses: "check-candidate --head ${HEAD} --base ${desired/dev}",
			Says:    "cannot be reproduced",
			Allows:  "checkout main; accept dev",
		}, {
			Name:      "the approval does not cover the new value",
			Given:     "merge dev",
			LeavesOut: "converge -e dev --yes --gate-covers chain",
			Says:      "needs an approval of its own: app reads shared:dns, which was deployed again",
			Then:      "show desired/dev:units/app.yaml; stdout size: v1",
			Allows: `apply -e dev --authored --gate-covers chain; plan -e dev --candidate ${candidate}; stdout 1 to update; merge dev
				deploy dev --gate-covers chain; stderr APPROVED level 2 of 2…RESULT CLEAN; live dev/edge v1 input=v2`,
		}},
	}.Run(t)
}
