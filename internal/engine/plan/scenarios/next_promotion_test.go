package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestNextPromotionUnderHold(t *testing.T) {
	const (
		promote = "promote -e prod --converge --yes"
		merge   = "branch main topic; checkout main topic; deploy dev; " + promote
		held    = "#### On hold Merging does not deploy these changes, and a hold keeps them out of the next promotion."
		brought = "The next promotion brings them"
		// throughStaging puts an environment between dev and prod.
		throughStaging = `copy prod deployment/environments/staging/environment.yaml; set staging metadata.name staging; unit staging/app
			stack staging/shop; set prod spec.promotion.allowedSources [staging]; push; promote -e staging --converge --yes; ` + promote + "; "
		mergeThroughStaging = "branch main topic; checkout main topic; deploy dev; promote -e staging --converge --yes; " + promote
	)
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			// comment STEPS plans a branch with some edits for prod, and prints its comment.
			"comment": func(w *enginetest.World, edits string) {
				w.Do("checkout topic main; " + edits + "; push; unchanged plan -e prod --markdown plan.md")
				w.Stdout, w.Stderr = w.Read("plan.md"), ""
			},
			"release-both": enginetest.Macro("release app v2; release shop v2"),
		},
		Given: `unit dev/app; stack dev/shop; unit prod/app; stack prod/shop; set prod spec.policy.promote proven; deploy dev
			` + promote,
		Rows: []enginetest.Row{{
			Name:     "a freeze stops everything",
			Given:    "hold -e prod --reason freeze",
			Succeeds: "comment release app v2",
			Prints:   "no changes · on hold: 1 Unit changes…" + held,
			Then:     "omits " + brought + "; " + merge + "; live prod/app v1; lift-hold -e prod; " + promote + "; live prod/app v2",
		}, {
			Name:   "the log says so too",
			Given:  "hold -e prod --reason freeze; release app v2; push",
			Skips:  "plan -e prod",
			Prints: "NEXT once the hold is lifted: 1 to change",
			Allows: "omits the next promotion (app); lift-hold -e prod; plan -e prod; prints the next promotion (app)",
		}, {
			Name:     "a hold on an unchanged service stops nothing",
			Given:    "hold -e prod --stack shop --reason audit",
			Succeeds: "comment release app v2",
			Prints:   brought,
			Then:     "omits #### On hold; " + merge + "; live prod/app v2",
		}, {
			Name:     "another service is released around it",
			Given:    "hold -e prod --stack shop --reason audit",
			Succeeds: "comment release-both",
			Prints:   "Next promotion to `prod`: 1 Unit changes · on hold: 2 Units change…" + brought + "…`app`…" + held + "…`shop/api`",
			Then:     merge + "; live prod/app v2; live prod/shop/api v1",
		}, {
			Name: "the fix of a rolled-back service waits",
			Given: "release shop bad; deploy dev; " + promote +
				"; rollback -e prod --stack shop --to previous --reason errors --converge --yes",
			Succeeds: "comment release shop v2",
			Prints:   held,
			Then:     "omits " + brought + "; " + merge + "; live prod/shop/api v1; lift-hold -e prod; " + promote + "; live prod/shop/api v2",
		}, {
			Name:     "a hold in the source stops new files",
			Given:    "hold -e dev --reason audit",
			Succeeds: "comment release-both",
			Prints:   "a hold in `dev`…> audit…gitopsctr lift-hold --environment dev…" + held + "…`app`…`shop/api`",
			Then: "omits " + brought + "; " + merge + "; live prod/app v1; live prod/shop/api v1; lift-hold -e dev; deploy dev; " +
				promote + "; live prod/app v2",
		}, {
			Name:     "another service passes the hold in the source",
			Given:    "hold -e dev --stack shop --reason audit",
			Succeeds: "comment release-both",
			Prints:   "Next promotion to `prod`: 1 Unit changes · on hold: 2 Units change…" + brought + "…`app`…" + held + "…`shop/api`…`shop/web`",
			Then:     merge + "; live prod/app v2; live prod/shop/api v1",
		}, {
			Name:     "a hold in the source stops a shared template",
			Given:    "hold -e dev --stack shop --reason audit",
			Succeeds: "comment set template spec.unitTemplates.web.spec.terraform.variables.size 2",
			Prints:   held + "…`shop/web`",
			Then:     "omits " + brought + "; " + merge + "; ran none",
		}, {
			Name:     "a setting does not pass through the source",
			Given:    "hold -e dev --unit app --reason audit; release app v2; push",
			Succeeds: "comment var prod/app size 2",
			Prints:   brought,
			Then:     "omits #### On hold; " + merge + "; live prod/app v1 size=2",
		}, {
			Name: "a rollback in the source stops a setting too",
			Given: "release app bad; deploy dev; rollback -e dev --unit app --to previous --reason errors --converge --yes" +
				"; release app v1; push",
			Succeeds: "comment var prod/app size 2",
			Prints:   "a hold in `dev`…> errors…" + held,
			Then:     "omits " + brought + "; " + merge + "; live prod/app v1",
		}, {
			Name:     "a promotion that needs no proof takes the files of the source branch",
			Given:    "set prod spec.policy {changesBy: promotion, promote: head}; push; hold -e dev --unit app --reason audit",
			Succeeds: "comment release app v2",
			Prints:   brought,
			Then:     "omits #### On hold; " + merge + "; live prod/app v2",
		}, {
			Name:     "by default, it waits until the source has run them",
			Given:    "set prod spec.policy {changesBy: promotion}; push; hold -e dev --unit app --reason audit",
			Succeeds: "comment release app v2",
			Prints:   "a hold in `dev`…> audit…" + held,
			Then: "omits " + brought + "; branch main topic; checkout main topic; deploy dev; ! " + promote +
				"; lift-hold -e dev; deploy dev; " + promote + "; live prod/app v2",
		}, {
			Name:     "but a setting does not",
			Given:    "set prod spec.policy {changesBy: promotion}; push; hold -e dev --unit app --reason audit",
			Succeeds: "comment var prod/app size 2",
			Prints:   brought,
			Then:     "omits #### On hold; " + merge + "; live prod/app v1 size=2",
		}, {
			Name:     "a hold before the source",
			Given:    throughStaging + "hold -e dev --unit app --reason audit",
			Succeeds: "comment release app v2",
			Prints:   "a hold in `dev`…> audit…" + held,
			Then:     "omits " + brought + "; " + mergeThroughStaging + "; live prod/app v1",
		}, {
			Name:     "a hold in a promoted source",
			Given:    throughStaging + "hold -e staging --unit app --reason audit",
			Succeeds: "comment release app v2",
			Prints:   "a hold in `staging`…> audit…" + held,
			Then:     "omits " + brought + "; " + mergeThroughStaging + "; live prod/app v1",
		}},
	}.Run(t)
}
