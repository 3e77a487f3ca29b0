package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestArtifactsAfterAFailedBuild(t *testing.T) {
	const (
		rebuild  = "reconcile -e dev --unit build --yes --reapply"
		recorded = "show observed/dev:artifacts/build/containers.yaml"
	)
	enginetest.Table{
		Given: "image dev/build; deploy dev; break dev/build; ! " + rebuild + "; mend dev/build",
		Steps: steps,
		Rows: []enginetest.Row{{
			Name:   "another image for the same document is still refused",
			Given:  "artifacts {containers: {images: {main: {uri: registry.invalid/other@sha256:" + strings.Repeat("a", 64) + "}}}}",
			Blocks: rebuild,
			Says:   "the driver's result differs from the recorded one of the same desired document",
			Then:   recorded + "; stdout v1@",
			Allows: rebuild + " --accept-new-result; " + recorded + "; stdout other@",
		}, {
			Name:     "the same image ends the attempt",
			Succeeds: rebuild,
			Then:     recorded + "; stdout v1@; " + noAttempt,
		}},
	}.Run(t)
}

func TestCarriedResultAfterAFailedRun(t *testing.T) {
	const converge = "converge -e dev --yes"
	enginetest.Table{
		Given: `set project spec.effectLease {store: {branch: {ref: gitopsctr/leases}}}; set dev spec.policy.equalInputs carry
			unit dev/db; unit dev/app db; deploy dev; var dev/db size 2; deploy dev --unit db; apply -e dev --authored`,
		Rows: []enginetest.Row{{
			Name: "the driver runs if another run has failed while the lease is taken",
			Given: "mark before observed/dev; drift dev/app half; break dev/app; ! " + reapply +
				"; mend dev/app; race observed/dev before",
			Succeeds: converge,
			Then:     "omits did not have to run; ran dev/app; live dev/app v1 input=v1; " + noAttempt,
		}, {
			Name:     "without that failure the result is carried",
			Succeeds: converge,
			Says:     "1 Unit did not have to run",
			Then:     "ran none",
		}},
	}.Run(t)
}
