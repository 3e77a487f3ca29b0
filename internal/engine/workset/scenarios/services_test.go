package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// api and web read db, which is the declared service data. api-test tests api.
func TestSelectionOfAService(t *testing.T) {
	hosttest.Long(t)
	const (
		api      = "converge -e dev --service api --yes"
		released = "deploy dev; promote -e prod --converge --yes; "
	)
	enginetest.Table{
		Worktree: true,
		Steps: map[string]enginetest.Step{
			"units": enginetest.Macro(`unit $1/db; unit $1/api db; unit $1/web db; unit $1/api-test; set $1/api-test kind Command
set $1/api-test spec {source: {path: modules/api-test}, rerunAfter: [api], commands: {apply: "true", verify: exit 0}}
				set $1 spec.policy.serviceUnits {data: [db]}`),
			"release-all": enginetest.Macro("release db $1; release api $1; release api-test $1; release web $1"),
		},
		Given: "units dev; units prod; set prod spec.policy.promote proven; tag v1",
		Rows: []enginetest.Row{{
			Name:     "the documents define it before anything is deployed",
			Succeeds: "dependencies -e dev --service api --list",
			Prints:   "db api api-test",
			Then:     "omits web; plan -e dev --service web --worktree --documents-only; stdout web; omits api",
		}, {
			Name:    "a mistyped name",
			Refuses: "converge -e dev --service wbe --yes",
			Says:    `environment dev has no service "wbe" did you mean "web"? it has api, data, web`,
			Allows:  api,
		}, {
			Name:    "a hold needs a deployed one",
			Refuses: "hold -e prod --service data --reason early",
			Says:    `environment prod has no service "data"`,
			Allows:  released + "hold -e prod --service data --reason migration",
		}, {
			Name:    "beside a partition",
			Refuses: api + " --partition core",
			Exit:    cli.ExitUsage,
			Says:    "--partition cannot be used together with --service",
			Allows:  api,
		}, {
			Name:    "from standard input",
			Refuses: api + " -f -",
			Says:    "cannot be selected from standard input",
			Allows:  api + " -f deployment/environments/dev/units; stderr ¶…drivers ran for db, api, api-test¶",
		}, {
			Name:     "status",
			Given:    api,
			Succeeds: "status -e dev --service api,data --exit-code",
			Then:     "exits 3 status -e dev --service web --exit-code; stdout web",
		}, {
			Name:     "Units without a drift check or a lease are no error",
			Given:    "unit dev/job; set dev/job kind Command; set dev/job spec {rerunAfter: [api], commands: {apply: 'true'}}; push; " + api,
			Succeeds: "verify -e dev --service api",
			Prints:   "api-test",
			Then:     "recover -e dev --service api --confirm-stopped",
		}, {
			Name: "its name fits a reviewed plan after it has grown, and the new Unit is no part of what the target runs",
			Given: `deploy dev; promote -e prod --service api --plan --out plan.json
copy prod/api-test deployment/environments/prod/units/later.yaml; set prod/later metadata.name later; push`,
			Succeeds: "promote -e prod --service api --reviewed plan.json --converge --yes",
			Then:     "stderr ¶…drivers ran for db, api, api-test¶; converge -e prod --service api --yes; stderr no drivers ran",
		}, {
			Name:     "a lift leaves the hold of another service",
			Given:    released + "hold -e prod --service api --reason audit; hold -e prod --service data --reason migration",
			Succeeds: "lift-hold -e prod --service api",
			Says:     "¶HELD …db",
			Then:     "omits ¶HELD …api",
		}, {
			Name:     "a hotfix changes all its Units, and not those of a declared producer",
			Given:    released + "release-all v2; deploy dev; checkout fix v1; release-all fixed; push; checkout main",
			Succeeds: "promote -e prod --service api --hotfix fix --dry-run",
			Says:     "¶BRINGS …api-test",
			Then:     "omits ¶BRINGS …web; omits ¶BRINGS db; omits ¶BRINGS …, db",
		}, {
			Name:     "a renamed Unit is selected under its new name",
			Given:    "deploy dev; rename dev/api-test smoke; push",
			Succeeds: api,
			Then:     "get unit smoke -e dev",
		}},
	}.Run(t)
}

// api and web read database, and mailer is the declared service mail.
func TestDeclaredProducer(t *testing.T) {
	hosttest.Long(t)
	const (
		// replica gives database a new output, which api reads.
		replica = `release database v2; var dev/database size replica; set dev/database spec.terraform.observeOutputs [release, size]
			replace dev/api /release /size; release web v2; deploy dev; `
		declare  = "set dev spec.policy.serviceUnits.database [database]; push; "
		rollBack = "rollback -e dev --unit database --to previous --reason slow"
		holdMail = "hold -e dev --unit mailer --reason audit; "
	)
	enginetest.Table{
		Given: "unit dev/database; unit dev/api database; unit dev/web database; unit dev/mailer; " +
			"set dev spec.policy.serviceUnits {mail: [mailer]}; deploy dev",
		Rows: []enginetest.Row{{
			Name:      "the hold of one application needs no declaration",
			Given:     "hold -e dev --unit api --reason audit; release api v2; release web v2; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "api is left out",
			Allows:    "ran dev/web",
		}, {
			Name: "its declaration runs nothing, and spares the consumers in a rollback from a checkout that lacks it",
			Given: replica + rollBack + " --dry; " +
				"stderr also restores the Units that depend on the selected ones: api, web; " +
				declare + "unchanged converge -e dev --yes; checkout main main~",
			Succeeds: rollBack + " --converge --yes",
			Then:     "omits also restores; live dev/database v1; live dev/api v1 input=replica; live dev/web v2 input=v1",
		}, {
			Name:      "its consumers are released during its hold, even with an output that is gone",
			Given:     replica + declare + rollBack + " --converge --yes; release api v3; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "database is left out",
			Allows:    "live dev/api v3 input=replica; live dev/database v1",
		}, {
			Name:      "an entry may use a name that is not deployed yet",
			Given:     holdMail + "rename dev/mailer smtp; set dev spec.policy.serviceUnits.mail [smtp, spool]; release api v2; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "mail is left out",
			Allows:    "omits mailer is left out; ran dev/api",
		}, {
			Name:      "the hold of a whole service keeps its new Units out",
			Given:     holdMail + "unit dev/spool; set dev spec.policy.serviceUnits.mail [mailer, spool]; release api v2; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "mail is left out",
			Allows:    "! get unit spool -e dev; deploy dev --lift-hold; live dev/spool v1",
		}},
	}.Run(t)
}
