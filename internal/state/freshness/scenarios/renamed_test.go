package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A consumer that keeps its desired document goes on naming a renamed producer by its earlier name.
func TestInputsOfRenamedProducer(t *testing.T) {
	const (
		status = "status -e dev"
		// The consumers have no documents, so that status does not compare them with the desired state.
		rename   = "remove dev/app; rename dev/db data; "
		onlyData = "push; apply -e dev --source-revision HEAD -f deployment/environments/dev/units/data.yaml; reconcile -e dev --unit data --yes"
	)
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "the same values outdate nothing",
			Given:    rename + onlyData,
			Succeeds: status,
			Prints:   "¶CLEAN app",
		}, {
			Name:     "a new value outdates the consumer",
			Given:    rename + "release db v2; " + onlyData,
			Succeeds: status,
			Prints:   "data has changed /outputs/release",
			Then:     "omits ¶CLEAN app",
			Allows:   "unit dev/app data; deploy dev; live dev/app v1 input=v2",
		}, {
			Name:     "a second rename",
			Given:    rename + onlyData + "; rename dev/data store; release db v2; push; deploy dev --unit store",
			Succeeds: status,
			Prints:   "store has changed /outputs/release",
		}, {
			Name:     "a value that a hold pins is reported",
			Given:    "hold -e dev --unit app --reason incident; " + rename + "release db v2; " + onlyData,
			Succeeds: status,
			Prints:   "¶HELD app",
			Then:     "prints keeps its old values until the hold is lifted; prints data has changed /outputs/release",
		}, {
			Name: "a deployment outdates a Unit that reruns after it",
			Given: "unit dev/smoke; set dev/smoke spec.rerunAfter [db]; deploy dev; remove dev/smoke; " + rename +
				"release db v2; " + onlyData,
			Succeeds: status,
			Prints:   "data was deployed again",
			Allows:   "reconcile -e dev --unit smoke --yes; ran dev/smoke; " + status + "; stdout ¶CLEAN smoke",
		}, {
			Name: "a new secret output reaches its reader",
			Given: "unit dev/job; set dev/job spec.secretEnv.TF_VAR_size {fromOutput: {unit: db, name: release}}; deploy dev; remove dev/job; " +
				rename + "release db v2; " + onlyData,
			Succeeds: status,
			Prints:   "the output release of data may have changed",
			Allows:   "reconcile -e dev --unit job --yes; ran dev/job; " + status + "; stdout ¶CLEAN job",
		}, {
			Name: "a new image outdates its consumer",
			Given: "unit dev/site; image dev/build site; deploy dev; remove dev/site; rename dev/build images; release build v2; push; " +
				"deploy dev --unit images",
			Succeeds: status,
			Then:     "omits ¶CLEAN site; stdout images has",
		}, {
			Name: "a consumer in another environment",
			Given: `unit prod/edge; var prod/edge input {fromReceipt: {environment: dev, unit: db, pointer: /outputs/release}}
				deploy prod; remove prod/edge; ` + rename + "release db v2; " + onlyData,
			Succeeds: "status -e prod",
			Prints:   "data has changed /outputs/release",
		}},
	}.Run(t)
}

// A teardown runs before the first deployment of a renamed producer, and needs its outputs.
func TestOutputsOfRenamedProducerBeforeItsFirstRun(t *testing.T) {
	const deploy = "converge -e dev --authored --partition all --yes"
	enginetest.Table{
		Given: "unit dev/db; unit dev/job; set dev/job spec.secretEnv.TF_VAR_size {fromOutput: {unit: db, name: release}}; push; " + deploy +
			"; rename dev/db data",
		Rows: []enginetest.Row{{
			Name:     "a reader that is removed in the same push",
			Given:    "remove dev/job; push",
			Succeeds: deploy,
			Then:     "live dev/job none; live dev/db v1",
		}, {
			Name:     "a reader that stays gets the new value",
			Given:    "set dev/job spec.secretEnv.TF_VAR_size.fromOutput.unit data; release db v2; push",
			Succeeds: deploy,
			Then:     "ran dev/db dev/job",
		}},
	}.Run(t)
}
