package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// worker depends on migrate, and cache is unrelated.
func TestReapplyShipsNoReleaseBeforeItsProducer(t *testing.T) {
	const (
		failing   = "push; break dev/migrate; ! converge -e dev --yes; "
		failed    = "release migrate v2; release worker v2; " + failing
		cancelled = "release migrate v2; release worker v2; push; apply -e dev --authored"
		reconcile = "reconcile -e dev --unit worker --yes "
		refusal   = "worker…has a release that waits for…migrate"
		finishes  = "mend dev/migrate; run-printed converge --yes; ran dev/migrate dev/worker; live dev/worker v2"
	)
	enginetest.Table{
		Steps: reapplySteps,
		Given: "unit dev/migrate; unit dev/worker; set dev/worker spec.dependsOn [migrate]; unit dev/cache; deploy dev",
		Rows: []enginetest.Row{{
			Name: "a reapply", Given: failed, Refuses: reconcile + "--reapply", Says: refusal, Allows: finishes,
		}, {
			Name: "a replacement", Given: failed, Refuses: reconcile + "--replace release", Says: refusal, Allows: finishes,
		}, {
			Name: "a rebuild after a cancelled job", Given: cancelled, Refuses: reconcile + "--rebuild", Says: refusal, Allows: finishes,
		}, {
			Name: "the form", Given: failed + "route unit=worker; prints " + refusal,
			Skips: "deliver unit=worker", Prints: refusal + "…exit 1",
			Allows: "mend dev/migrate; deliver unit=migrate; deliver unit=worker; live dev/worker v2",
		}, {
			Name: "the form with several Units", Given: failed,
			Skips: "deliver unit=worker,cache", Prints: refusal + "…exit 1",
			Allows: "mend dev/migrate; deliver unit=worker,migrate; ran dev/migrate dev/worker",
		}, {
			Name:    "a producer behind a deployed one",
			Given:   "set dev/cache spec.dependsOn [migrate]; set dev/worker spec.dependsOn [cache]; deploy dev; " + cancelled,
			Refuses: reconcile + "--reapply", Says: refusal, Allows: finishes,
		}, {
			Name: "a promoted environment",
			Given: `unit prod/migrate; unit prod/worker; set prod/worker spec.dependsOn [migrate]; set prod spec.policy {promote: proven}; ship
				release migrate v2; release worker v2; deploy dev; break prod/migrate; ! promote -e prod --converge --yes`,
			Refuses: "reconcile -e prod --unit worker --yes --reapply", Says: refusal,
			Allows: "mend prod/migrate; run-printed converge --yes; ran prod/migrate prod/worker",
		}, {
			Name: "the deployed release is repaired", Given: "release migrate v2; " + failing + "drift dev/worker manual",
			Succeeds: reconcile + "--reapply",
			Then:     "live dev/worker v1; drift dev/worker manual; deliver unit=worker,cache; live dev/worker v1",
		}, {
			Name:     "also after its repair has failed",
			Given:    "release migrate v2; " + failing + "drift dev/worker manual; break dev/worker; ! " + reconcile + "--reapply; mend dev/worker",
			Succeeds: reconcile + "--reapply", Then: "live dev/worker v1",
		}, {
			Name: "a rolled-back Unit is restored",
			Given: "release worker v2; deploy dev; release migrate v2; " + failing +
				"rollback -e dev --unit worker --to previous --reason errors --yes",
			Succeeds: reconcile + "--reapply", Then: "live dev/worker v1",
		}, {
			Name: "the release of another service is not awaited", Given: "set dev spec.policy.serviceUnits {db: [migrate], app: [worker]}; " + failed,
			Succeeds: reconcile + "--reapply", Then: "ran dev/worker",
		}, {
			Name: "a plan changes nothing", Given: failed, Succeeds: reconcile + "--reapply --plan", Then: "ran none",
		}},
	}.Run(t)
}
