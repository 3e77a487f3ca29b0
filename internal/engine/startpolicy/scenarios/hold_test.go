package scenarios

import (
	"maps"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A release of api is published, and its job has ended before any driver ran. web reads api, and blog is another service.
func TestPublishedChangeDuringAHold(t *testing.T) {
	const (
		publish   = "push; apply -e dev --authored; "
		cancelled = "release api v2; " + publish
		hold      = "hold -e dev --unit api --reason bad"
		freeze    = "hold -e dev --reason freeze"
		held      = "ends-held; "
	)
	holdSteps := maps.Clone(steps)
	holdSteps["ends-held"] = func(w *enginetest.World, _ string) {
		if got := w.JobOutput("result"); got != "held" {
			w.T.Fatalf("want the result held, got %q:\n%s", got, w.Output())
		}
	}
	enginetest.Table{
		Steps: holdSteps,
		Given: `set dev spec.policy.serviceUnits {api: [api], web: [web]}; unit dev/api; unit dev/web api; unit dev/blog; stack dev/shop; deploy dev`,
		Rows: []enginetest.Row{{
			Name: "a push and a night deploy only the other services", Given: cancelled + hold + "; release blog v2; push",
			Succeeds: "pushed passes",
			Then: held + `prints is left out: it is on hold; live dev/api v1; live dev/web v1 input=v1; live dev/blog v2
				night passes; ` + held + `live dev/api v1
				lift-hold -e dev; pushed passes; live dev/api v2; live dev/web v1 input=v2`,
		}, {
			Name: "a Stack, and a Unit that never ran", Given: "release shop v2; unit dev/new; " + publish + freeze,
			Succeeds: "pushed passes", Then: held + "live dev/shop/api v1; live dev/shop/web v1 input=v1; live dev/new none",
		}, {
			Name: "a proposal that is merged during the hold", Given: "gate dev; " + cancelled + hold + "; merge dev",
			Succeeds: "night passes", Then: held + "live dev/api v1",
		}, {
			Name: "the new values of a consumer", Given: cancelled + "reconcile -e dev --unit api --yes; apply -e dev --authored; " + freeze,
			Succeeds: "pushed passes", Then: held + "live dev/web v1 input=v1",
		}, {
			Name: "the check of a merge says so", Given: cancelled + hold + "; checkout topic main; release web v2; push",
			Succeeds: "check passes", Prints: "A hold stops the changes to `web`",
		}, {
			Name: "a manual run deploys it to its end", Given: cancelled + freeze,
			Succeeds: "manual passes", Then: "live dev/api v2; live dev/web v1 input=v2",
		}, {
			Name:     "a rollback goes on, with the consumers that follow it",
			Given:    "release api v2; deploy dev; " + freeze + "; rollback -e dev --unit api --to previous --reason slow --yes",
			Succeeds: "pushed passes", Then: "live dev/api v1; live dev/web v1 input=v1",
		}, {
			Name: "but not with their own cancelled release",
			Given: "release api v2; deploy dev; release web v2; " + publish + freeze + `
				rollback -e dev --unit api --to previous --reason slow --yes`,
			Succeeds: "pushed passes", Then: "live dev/api v1; live dev/web v1 input=v2",
		}, {
			Name: "a deletion goes on", Given: "release blog v2; " + publish + freeze + "; remove dev/blog; push; delete unit blog -e dev --yes",
			Succeeds: "pushed passes", Then: "live dev/blog none",
		}, {
			Name: "an approval deploys only its own Unit",
			Given: `var dev/blog size 2; set dev spec.policy.destroy approve; deploy dev; unset dev/blog spec.terraform.variables.size
				` + cancelled + freeze + "; ! " + converge + " --unit blog",
			Succeeds: converge + " --approve ${code}", Then: "live dev/blog v1; live dev/api v1",
		}},
	}.Run(t)
}

// Any CI system may start the command converge for a push. api depends on migrate, and blog is another service.
func TestCommandOverridesAHoldOnlyByName(t *testing.T) {
	const (
		cancelled = "release migrate v2; release api v2; push; apply -e dev --authored; "
		failed    = "release api v2; push; break dev/api; ! " + converge + "; mend dev/api; "
		hold      = "hold -e dev --unit api --reason bad"
		freeze    = "hold -e dev --reason freeze"
		advice    = "run-printed converge --yes; live dev/api v2"
	)
	enginetest.Table{
		Steps: steps,
		Given: "unit dev/migrate; unit dev/api; set dev/api spec.dependsOn [migrate]; unit dev/blog; stack dev/shop; deploy dev",
		Rows: []enginetest.Row{{
			Name: "a failed release is not repeated", Given: failed + hold + "; release blog v2; push",
			LeavesOut: "! " + converge, Says: "failed in an earlier run", Then: "ran dev/blog", Allows: advice,
		}, {
			Name: "a published release does not start", Given: cancelled + freeze,
			Skips: converge, Says: "on hold", Allows: advice,
		}, {
			Name: "files name no Unit", Given: cancelled + freeze,
			Skips: converge + " --file deployment/environments/dev/units/blog.yaml", Says: "on hold", Allows: advice,
		}, {
			Name: "a name also selects the producers", Given: cancelled + "release blog v2; push; apply -e dev --authored; " + freeze,
			Succeeds: converge + " --unit api", Then: "ran dev/migrate dev/api",
		}, {
			Name: "the name of a Stack", Given: "release shop v2; push; apply -e dev --authored; " + freeze,
			Skips: converge, Says: "converge -e dev --service shop", Allows: "run-printed converge --yes; live dev/shop/web v2 input=v2",
		}, {
			Name: "the failure of a free Unit is repeated", Given: failed + "hold -e dev --unit blog --reason bad",
			Succeeds: converge, Then: "ran dev/api",
		}, {
			Name: "a rollback needs no name", Given: "release api v2; deploy dev; " + freeze + "; rollback -e dev --unit api --to previous --reason slow --yes",
			Succeeds: converge, Then: "live dev/api v1",
		}, {
			Name: "the advice of status", Given: cancelled + freeze, Succeeds: "status -e dev", Then: advice,
		}, {
			Name: "the advice of status after a failure", Given: failed + hold, Succeeds: "status -e dev", Then: advice,
		}, {
			Name: "the advice of status for a free Unit behind a held one", Given: cancelled + "hold -e dev --unit migrate --reason bad",
			Succeeds: "status -e dev", Then: advice,
		}, {
			Name: "the advice of apply", Given: cancelled + hold, Succeeds: "apply -e dev --authored", Then: advice,
		}, {
			Name: "the advice of a recovery", Given: "release api v2; push; apply -e dev --authored; lock dev/api; " + freeze,
			Succeeds: "manual passes operation=recover unit=api confirm-stopped=true fail-on=", Then: "follow converge; ran dev/api",
		}, {
			Name: "a plan predicts it", Given: cancelled + freeze, Succeeds: "plan -e dev", Then: "prints on hold",
		}},
	}.Run(t)
}
