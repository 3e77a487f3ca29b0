package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestStatusOfPushedChanges(t *testing.T) {
	enginetest.Table{
		Given: `remove prod; unit dev/app; unit dev/smoke; set dev/smoke spec.dependsOn [app]; stack dev/cron
			unset template spec.unitTemplates.web; deploy dev`,
		Rows: []enginetest.Row{{
			Name: "a commit that is not pushed does not count",
			Given: `status -e dev --exit-code; stdout STATE UNIT VERSION LAST RUN CLEAN app … ago CLEAN smoke … CLEAN cron/api
				stdout all units are clean
				release app v2; commit`,
			Succeeds: "status -e dev",
			Then:     "omits UNDEPLOYED",
		}, {
			Name:   "pushed edits are listed, and do not change the exit code",
			Given:  "release app v2; var dev/smoke size 2; push",
			Skips:  "status -e dev --exit-code",
			Prints: "UNDEPLOYED app … pushed source … -> … (modules/app/release)",
			Then: `stdout UNDEPLOYED smoke … pushed /terraform/variables/size… (deployment/environments/dev/units/smoke.yaml)
				stdout ¶CLEAN cron/api
				stdout NEXT gitopsctr converge -e dev applies the pushed changes; status
				stdout Pushed to main at … and not deployed to dev: app: source`,
			Allows: "deploy dev; status -e dev; omits UNDEPLOYED",
		}, {
			Name:     "a failure is in the row of its Unit with the next command, and JSON keeps the state",
			Given:    "release smoke v2; push; break dev/smoke; ! converge -e dev --yes",
			Succeeds: "status -e dev",
			Prints:   "FAILED smoke … next gitopsctr converge -e dev --unit smoke",
			Then:     `omits READY; omits UNDEPLOYED; status -e dev --output json; stdout "state": "READY"`,
		}, {
			Name:     "broken documents hide no Unit",
			Given:    "set dev/app spec.source.path gone; push",
			Succeeds: "status -e dev --exit-code",
			Prints:   "Cannot compare dev with main at …gone",
			Then:     "omits all units are clean; stdout ¶CLEAN app",
		}, {
			Name:    "a new Stack waits",
			Given:   "stack dev/backup; push",
			Refuses: "status -e dev --exit-code",
			Exit:    cli.ExitDifferent,
			Prints:  "WAIT backup/api … reason not applied to this environment yet pushed new Stack",
			Then:    "exits 3 status -e dev --stack backup --exit-code; stdout ¶WAIT backup/api; omits cron/api",
			Allows:  "deploy dev; status -e dev --exit-code",
		}, {
			Name:     "nothing is rendered, so an edit whose rendering would fail is listed too",
			Given:    "manifests dev/web; deploy dev; release web invalid; push",
			Succeeds: "status -e dev",
			Prints:   "UNDEPLOYED web … pushed source",
		}, {
			Name:     "the last Stack is removed, and the newest desired commit is of a commit without it",
			Given:    "remove dev/cron; release app v2; deploy dev",
			Succeeds: "status -e dev",
			Prints:   "STAYS cron/api: not authored any more",
		}},
	}.Run(t)
}

func TestStatusOfAnUncommittedDocument(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		Given:    "unit dev/app; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "it is to be committed and pushed",
			Given:    "unit dev/new",
			Succeeds: "status -e dev",
			Prints:   "¶…NEXT commit and push the documents of new¶",
		}},
	}.Run(t)
}
