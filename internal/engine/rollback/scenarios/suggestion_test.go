package scenarios

import (
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var printedRollback = regexp.MustCompile(`gitopsctr (rollback .*) --reason`)

// A promotion that fails prints a rollback, if one would work.
func TestRollbackOfFailedPromotion(t *testing.T) {
	const promote = "promote -e prod --converge --yes"
	const failed = promote + "; release app v2; release cron v2; deploy dev; break prod/app; ! " + promote
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			// second-job runs the job that deploys a planned promotion, which must fail.
			"second-job": func(w *enginetest.World, _ string) {
				if w.FormJob(map[string]string{"operation": "promote", "environment": "prod"}, "operation=deliver", "environment=prod") == 0 {
					w.T.Fatalf("the job succeeded:\n%s", w.Output())
				}
			},
			// follow runs the printed rollback.
			"follow": func(w *enginetest.World, _ string) {
				command := printedRollback.FindStringSubmatch(w.Output())
				if command == nil {
					w.T.Fatalf("no rollback is offered:\n%s", w.Output())
				}
				w.Do("mend prod/app; " + command[1] + " --reason failed --converge --yes")
			},
		},
		Given: `unit dev/app; unit dev/cron; unit prod/app; unit prod/cron; set prod spec.policy {promote: proven}
			deploy dev`,
		Rows: []enginetest.Row{{
			Name:     "the failed service is restored alone",
			Given:    promote + "; release app v2; release cron v2; deploy dev; break prod/app",
			Succeeds: "! " + promote,
			Says:     "NEXT to restore the previous release: gitopsctr rollback -e prod --unit app --to",
		}, {
			Name:     "a repeated promotion offers it again",
			Given:    failed + "; unit dev/idle; deploy dev",
			Succeeds: "! " + promote,
			Then:     "follow; live prod/app v1; live prod/cron v2",
		}, {
			Name:     "the Action offers it too",
			Given:    promote + "; release app v2; deploy dev; break prod/app; promote -e prod --plan --out gitopsctr-promotion.json",
			Succeeds: "second-job",
			Then:     "follow; live prod/app v1",
		}, {
			Name: "a blocked Unit has changed nothing",
			Given: promote + `; release app v2; deploy dev; promote -e prod --plan --out gitopsctr-promotion.json
				drift prod/app v1 size=9`,
			Succeeds: "second-job",
			Prints:   "blocked",
			Then:     "omits gitopsctr rollback; live prod/app v1 size=9",
		}, {
			Name: "a failure that the promotion has not caused",
			Given: promote + `; break prod/cron; drift prod/cron v0
				! reconcile -e prod --unit cron --reapply --yes; release app v2; deploy dev`,
			Succeeds: "! " + promote,
			Then:     "omits gitopsctr rollback; live prod/app v2",
		}, {
			Name:     "a first release has nothing to return to",
			Given:    "break prod/app",
			Succeeds: "! " + promote,
			Then:     "omits gitopsctr rollback",
		}, {
			Name:     "a new Unit would stay, and fail again",
			Given:    promote + "; release app v2; unit dev/mail app; unit prod/mail app; deploy dev; break prod/mail",
			Succeeds: "! " + promote,
			Then:     "omits gitopsctr rollback",
		}},
	}.Run(t)
}

// A rollback that fails prints the rollback to the release before its target.
func TestRollbackOfFailedRollback(t *testing.T) {
	const rollBack = "rollback -e dev --unit app --to previous --reason errors --converge --yes"
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"follow": func(w *enginetest.World, _ string) {
				w.Do("mend dev/app; " + printedRollback.FindStringSubmatch(w.Output())[1] + " --reason failed --converge --yes")
			},
		},
		Given: "unit dev/app; unit dev/cron; deploy dev; release app v2; release cron v2; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "the release before the target",
			Given:    "release app v3; deploy dev; break dev/app",
			Succeeds: "! " + rollBack,
			Says:     "NEXT if that release cannot be deployed, to restore the one before it: gitopsctr rollback -e dev --unit app --to",
			Then:     "follow; live dev/app v1; live dev/cron v2",
		}, {
			Name:     "the first release has none before it",
			Given:    "break dev/app",
			Succeeds: "! " + rollBack,
			Then:     "omits to restore the one before it",
		}},
	}.Run(t)
}
