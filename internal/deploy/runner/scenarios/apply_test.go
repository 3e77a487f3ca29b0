package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const reconcile = "reconcile -e dev --unit app --yes"

func TestLock(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; deploy dev",
		Steps: steps,
		Rows: []enginetest.Row{{
			Name:    "a Unit that another run has leased",
			Given:   "lock dev/app; drift dev/app manual",
			Refuses: reconcile + " --reapply",
			Says:    "app: leased by run-…the lease of another run has stopped app",
			Allows:  "unlock dev/app; " + reconcile + " --reapply; live dev/app v1",
		}, {
			Name: "a document that changes while the lease is taken",
			Given: `leases; release app v2; push; apply -e dev --authored; release app v3; push; apply -e dev --authored
				race desired/dev desired/dev~`,
			LeavesOut: reconcile,
			Says:      "its desired document changed on gitopsctr/desired/dev before its driver started",
			Then:      "ran none; files leases/dev; omits app",
			Allows:    reconcile + "; live dev/app v3",
		}, {
			Name:      "a Unit that is deployed while the lease is taken",
			Given:     "leases; mark before observed/dev; release app v2; deploy dev; race observed/dev before",
			LeavesOut: reconcile,
			Says:      "another run has just deployed it",
			Then:      "ran none",
			Allows:    reconcile + " --reapply; ran dev/app",
		}, {
			Name:   "a failure releases the lease",
			Given:  "leases; drift dev/app manual; break dev/app",
			Blocks: reconcile + " --reapply",
			Says:   "the Unit is broken",
			Then:   "files leases/dev; omits app",
			Allows: "mend dev/app; " + reconcile + "; live dev/app v1",
		}, {
			Name:   "a killed tool keeps the lease",
			Given:  "leases; fail killed",
			Blocks: reconcile + " --reapply",
			Says:   "Its changes are unknown, so the Unit stays leased",
			Then:   "reset-engine; ! " + reconcile + " --reapply; ran none",
			Allows: "unlock dev/app; " + reconcile + " --reapply; ran dev/app",
		}, {
			Name:   "an unsaved state keeps the lease",
			Given:  "leases; fail unsaved",
			Blocks: reconcile + " --reapply",
			Says:   "The Unit needs state recovery",
			Then:   "reset-engine; ! " + reconcile + " --reapply; stderr needs state recovery since the run; ran none",
			Allows: "recover state -e dev --unit app --confirm-dealt-with; " + reconcile + " --reapply; ran dev/app",
		}, {
			Name:    "an unsaved state blocks this machine in a Project without leases",
			Given:   "fail unsaved; ! " + reconcile + " --reapply",
			Refuses: reconcile + " --reapply",
			Says:    "needs state recovery since…errored.tfstate…the unsaved state of an earlier run has stopped app",
			Then:    "release app v2; push; ! converge -e dev --yes; stderr has stopped app; ran none; converge -e dev --yes --fail-on unpublished",
			Allows:  "recover state -e dev --unit app --confirm-dealt-with; ! " + reconcile + " --reapply; stderr no backend",
		}},
	}.Run(t)
}

func TestDriverCall(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; release app v1; push; apply -e dev --authored",
		Steps: steps,
		Rows: []enginetest.Row{{
			Name:   "a kind without a driver",
			Given:  "remove-driver Terraform",
			Blocks: reconcile,
			Says:   "has no driver for Units of kind Terraform",
			Allows: "reset-engine; " + reconcile + "; live dev/app v1",
		}, {
			Name:   "a document for another version of the driver",
			Given:  "checkout desired/dev; set units/app.yaml spec.source.driverVersion 99; push; checkout main",
			Blocks: reconcile,
			Says:   "was made for version 99 of driver",
			Allows: "deploy dev; live dev/app v1",
		}, {
			Name:   "replacing a resource of a kind that has none",
			Given:  "image dev/build; deploy dev",
			Blocks: "reconcile -e dev --unit build --yes --replace layer",
			Says:   "Units of kind OciImages cannot replace single resources",
			Allows: reconcile + " --replace release; ran dev/app",
		}, {
			Name:    "exec for a kind without a tool",
			Given:   "image dev/build; deploy dev",
			Refuses: "exec build -e dev -- version",
			Says:    "exec does not support Unit build of kind OciImages",
			Allows:  "reconcile -e dev --unit build --yes --reapply",
		}, {
			Name:   "an error that the retry does not list",
			Given:  "set dev/app spec.retry {attempts: 3, delay: 1ms, errors: [throttled]}; push; break dev/app",
			Blocks: "converge -e dev --yes",
			Says:   "the Unit is broken",
			Then:   "ran dev/app",
			Allows: "set dev/app spec.retry.errors [broken]; push; ! converge -e dev --yes; ran dev/app dev/app dev/app",
		}, {
			Name:   "a driver that exceeds its timeout",
			Given:  "set dev/app spec.timeout 10ms; set dev/app spec.retry {attempts: 3, delay: 1ms}; push; fail hanging",
			Blocks: "converge -e dev --yes",
			Says:   "spec.timeout of 10ms exceeded",
			Then:   "omits RETRY",
			Allows: "reset-engine; unset dev/app spec.timeout; deploy dev; live dev/app v1",
		}, {
			Name:   "a secret from an output that the producer does not have",
			Given:  "unit dev/db; set dev/app spec.secretEnv.TF_VAR_size {fromOutput: {unit: db, name: size}}; push; deploy dev --unit db",
			Blocks: "converge -e dev --yes",
			Says:   `Unit db has no output "size", or it is null…its outputs are: release`,
			Allows: `plan -e dev; prints this Unit is planned with an unknown value
				set dev/app spec.secretEnv.TF_VAR_size.fromOutput.name release; deploy dev; live dev/app v1`,
		}},
	}.Run(t)
}

// A producer that moves into a Stack keeps its state, so the plan of its reader gets its outputs.
func TestPlanReadsTheOutputOfARenamedProducer(t *testing.T) {
	const planned = "plan -e dev; prints PLANNED; omits unknown value"
	enginetest.Table{
		Given: `unit dev/db; unit dev/app; set dev/app spec.secretEnv.TF_VAR_size {fromOutput: {unit: db, name: release}}; deploy dev
			stack dev/shop; remove dev/db; set dev/shop spec.overrides {api: {movedFrom: db, terraform: {backend: {path: /state/dev/db}}}}
			set dev/app spec.secretEnv.TF_VAR_size.fromOutput.unit shop/api; push`,
		Rows: []enginetest.Row{{
			Name:     "the move is not published",
			Given:    planned,
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1",
		}, {
			Name:     "the move is published, and not deployed",
			Given:    "apply -e dev --authored; " + planned,
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1",
		}, {
			Name: "the producer lacks the output",
			Given: `set dev/app spec.secretEnv.TF_VAR_size.fromOutput.name size; push; plan -e dev
				prints its deployment will fail…has no output "size"; deploy dev --stack shop`,
			Blocks: "converge -e dev --yes",
			Says:   `Unit shop/api has no output "size"`,
			Allows: "set dev/app spec.secretEnv.TF_VAR_size.fromOutput.name release; deploy dev",
		}},
	}.Run(t)
}

func TestPinnedImage(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; image dev/build app; deploy dev; release app v2; push",
		Steps: steps,
		Rows: []enginetest.Row{{
			Name:   "an image that is gone",
			Given:  "registry empty; plan -e dev; prints it is gone from its registry",
			Blocks: "converge -e dev --yes",
			Says:   "it is gone from its registry…gitopsctr reconcile --environment dev --unit build --reapply",
			Allows: "registry complete; deploy dev; live dev/app v2 image=v1",
		}, {
			Name:   "an image without its signature",
			Given:  "registry unsigned",
			Blocks: "converge -e dev --yes",
			Says:   "verify the signature of registry.invalid/v1…no signature",
			Allows: "registry complete; deploy dev; live dev/app v2 image=v1",
		}, {
			Name:     "a registry that does not respond stops nothing",
			Given:    "registry unreachable",
			Succeeds: "converge -e dev --yes --verbose",
			Says:     "cannot check whether registry.invalid/v1",
			Then:     "live dev/app v2 image=v1",
		}},
	}.Run(t)
}

func TestEqualInputs(t *testing.T) {
	const converge = "converge -e dev --yes"
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; deploy dev; var dev/db size 2; set dev spec.policy.equalInputs carry; push",
		Rows: []enginetest.Row{{
			Name:      "a consumer whose values are the same keeps its result",
			LeavesOut: converge,
			Says:      "1 Unit did not have to run",
			Then:      "ran dev/db",
			Allows:    "release db v2; deploy dev; live dev/app v1 input=v2",
		}, {
			Name:     "without the policy it runs",
			Given:    "unset dev spec.policy; push",
			Succeeds: converge,
			Then:     "ran dev/db dev/app",
		}, {
			Name:     "an edited consumer runs",
			Given:    "var dev/app size 3; push",
			Succeeds: converge,
			Then:     "live dev/app v1 input=v1 size=3",
		}, {
			Name:     "a consumer whose last run failed runs",
			Given:    "drift dev/app half; break dev/app; ! " + reconcile + " --reapply; mend dev/app",
			Succeeds: converge,
			Then:     "live dev/app v1 input=v1",
		}, {
			Name:      "under plan, a consumer runs only if its plan has changes",
			Given:     "set dev spec.policy.equalInputs plan; push",
			LeavesOut: converge,
			Says:      "1 Unit did not have to run",
			Then:      "ran dev/db",
			Allows:    "drift dev/app manual; var dev/db size 3; deploy dev; live dev/app v1 input=v1",
		}},
	}.Run(t)
}

func TestDriftCheck(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; deploy dev",
		Steps: steps,
		Rows: []enginetest.Row{{
			Name:    "an output that differs from its record",
			Given:   "live-output other",
			Refuses: "verify -e dev",
			Prints:  "app: its recorded outputs are outdated: release",
			Allows:  "live-output v1; verify -e dev; stdout app: no drift",
		}, {
			Name:   "a check that compared nothing is not clean",
			Given:  "unchecked no cluster",
			Skips:  "verify -e dev",
			Prints: "not verified: no cluster…RESULT WAIT",
			Allows: "reset-engine; verify -e dev; stdout RESULT CLEAN",
		}},
	}.Run(t)
}
