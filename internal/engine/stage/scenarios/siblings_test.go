package scenarios

import (
	"maps"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// cron and app share the database db. app also has a migration.
func TestStagesOfSiblings(t *testing.T) {
	const (
		holdApp = "; deploy dev; hold -e dev --service app --reason audit"
		partner = `copy prod deployment/environments/partner/environment.yaml; set partner metadata.name partner
			set partner spec.promotion.allowedSources [prod]; set partner spec.policy.promote proven
			unit partner/app; unit partner/cron; connect partner; unit partner/mail; unit prod/mail; deploy prod
			promote -e partner --converge --yes; `
	)
	steps := maps.Clone(stageSteps)
	steps["connect"] = enginetest.Macro(`unit $1/db; unit $1/migrate db; set $1/app spec.dependsOn [migrate]; set $1/cron spec.dependsOn [db]`)
	steps["job"] = func(w *enginetest.World, _ string) {
		w.EventJob(map[string]any{}, map[string]string{"GITHUB_EVENT_NAME": "push", "GITOPSCTR_STAGES": "dev prod"}, "operation=deliver", "environment=prod")
	}
	enginetest.Table{
		Steps: steps,
		Given: twoStages + "; connect dev; connect prod; deploy dev; deploy prod; mark good desired/dev",
		Rows: []enginetest.Row{{
			Name:      "a hold in the earlier stage covers the migration, and no sibling",
			Given:     "release app v2; release migrate v2; release cron v2" + holdApp,
			LeavesOut: "limits",
			Prints:    "left out migrate: its change goes with app, on hold in dev (…): audit",
			Then:      "omits cron; omits db; job; ran prod/cron",
			Allows:    "lift-hold -e dev; job; ran prod/migrate prod/app",
		}, {
			Name:      "a sibling waits for a shared change that has to wait",
			Given:     "release app v2; release db v2; release cron v2" + holdApp,
			LeavesOut: "limits",
			Prints:    "left out cron: its change goes with db",
			Then:      "omits migrate; job; ran none",
			Allows:    "lift-hold -e dev; limits" + nothing,
		}, {
			Name:      "a migration waits for an application that has not passed",
			Given:     "release migrate v2; release cron v2; deploy dev; release app v2; push",
			LeavesOut: "limits",
			Prints:    "left out migrate: its change goes with app",
			Then:      "job; ran prod/cron",
			Allows:    "deploy dev; limits" + nothing,
		}, {
			Name:   "the plan of a pull request says the same",
			Given:  "hold -e dev --service app --reason audit; release migrate v2; release cron v2; push",
			Skips:  "plan-merge",
			Prints: "stops the changes to migrate (placed",
			Allows: "release db v2; push; plan-merge; stdout stops the changes to cron, db, migrate (placed",
		}, {
			Name: "and so does that of the next promotion",
			Given: partner + `release app bad; deploy prod; rollback -e prod --service app --to previous --reason bad --converge --yes
				release app v1; push; checkout topic main; release migrate v2; release cron v2; push`,
			Skips:  "plan-partner",
			Prints: "cron is held: false migrate is held: true",
			Allows: "checkout main; release db v2; deploy prod --unit db; checkout other main; release cron v2; push; plan-partner; stdout cron is held: true",
		}, {
			Name:     "the rollback after a failure restores no sibling",
			Given:    "release app v2; release cron v2; push; break dev/app; ! converge -e dev --yes",
			Succeeds: "rollbacks app",
			Prints:   "¶app to",
			Then:     "others-wait app; stdout others wait: true",
		}, {
			Name:     "it restores the producer if only that has changed",
			Given:    "release migrate v2; deploy dev; mark good desired/dev; release db v2; push; break dev/migrate; ! converge -e dev --yes",
			Succeeds: "rollbacks migrate",
			Prints:   "¶db to ${good}¶",
		}},
	}.Run(t)
}
