package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestValuesOfAPromotion(t *testing.T) {
	enginetest.Table{
		Steps: sharedSteps,
		Given: `unit dev/app; var dev/app size r1; unit prod/app; var prod/app size {fromPromotion: {}}
			var prod/app input {fromPromotion: {unit: app, pointer: /source/path}}; deploy dev
			apply -e prod --authored; stderr WAIT app: no promotion is active; promote -e prod --authored; deploy prod --authored
			live prod/app v1 input=modules/app size=r1`,
		Rows: []enginetest.Row{{
			Name:     "their fingerprint is the blob ID of the promoted document",
			Succeeds: "get unit app -e prod -o yaml",
			Then:     "blob-id stdout app#/terraform/variables/size: BLOB; blob-id stdout app#/source/path: BLOB",
		}, {
			Name:   "they stay until the next promotion",
			Given:  "var dev/app size r2; deploy dev",
			Skips:  "converge -e prod --authored --yes",
			Says:   "RESULT CLEAN: 1/1 units",
			Allows: "promote -e prod --authored; deploy prod --authored; live prod/app v1 input=modules/app size=r2",
		}, {
			Name:    "a value that the promoted state lacks is an error, which no fallback hides",
			Given:   "var prod/app input {fromPromotion: {unit: app, pointer: /source/nope, dryFallback: x}}; push",
			Refuses: "apply -e prod --authored",
			Says:    "prod/units/app.yaml:…: /spec/terraform/variables/input: fromPromotion app /source/nope cannot be resolved: …no such key",
			Then: `stderr available keys: path, revision, driverVersion, inputHash
				unchanged ! apply -e prod --authored --dry-run; stderr fromPromotion app /source/nope cannot be resolved`,
			Allows: "var prod/app input.fromPromotion.pointer /source/path; push; apply -e prod --authored",
		}, {
			Name:    "so is a Unit that it lacks",
			Given:   "var prod/app input.fromPromotion.unit web; push",
			Refuses: "apply -e prod --authored",
			Says:    `the promoted state of environment dev has no Unit "web"`,
			Allows:  "var prod/app input.fromPromotion.unit app; push; apply -e prod --authored",
		}, {
			Name:      "after a rewrite of the source branch, the Unit keeps its values and waits for a new promotion",
			Given:     "var dev/app size r2; deploy dev; checkout desired/dev; squash; checkout main",
			LeavesOut: "apply -e prod --authored",
			Says:      "WAIT app: promotion is no longer valid (the branch gitopsctr/desired/dev was rewritten and does not hold the promoted commit any more",
			Then:      "show desired/prod:units/app.yaml; stdout size: r1; unchanged apply -e prod --authored",
			Allows: `promote -e prod --authored; deploy prod --authored; live prod/app v1 input=modules/app size=r2; files desired/prod
				omits transition-blocks`,
		}, {
			Name:   "it also waits if that branch is gone",
			Given:  "mark kept desired/dev; branch desired/dev",
			Skips:  "apply -e prod --authored --dry-run",
			Says:   "WAIT app: promotion is no longer valid (the branch gitopsctr/desired/dev does not exist any more… promote dev again)",
			Allows: "branch desired/dev kept; apply -e prod --authored --dry-run; omits WAIT",
		}, {
			Name: "the observed branch does not matter to a promotion without an observed state",
			Given: `checkout desired/prod; set promotion.yaml spec.source.observedRevision null; push; checkout main
				branch observed/dev`,
			Succeeds: "apply -e prod --authored --dry-run",
			Then:     "omits WAIT",
		}},
	}.Run(t)
}
