package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestQueriesBeforeTheFirstApply(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; push",
		Rows: []enginetest.Row{{
			Name:    "describe",
			Refuses: "describe unit app -e dev",
			Says:    "environment dev has no desired state: the branch gitopsctr/desired/dev does not exist apply its Units first",
			Allows:  "deploy dev; describe unit/app -e dev; stdout ¶Name: app¶",
		}, {
			Name:    "diff",
			Refuses: "diff -e dev",
			Says:    "environment dev has no desired state",
			Allows:  "deploy dev; diff -e dev --exit-code",
		}, {
			Name:    "history",
			Refuses: "history -e dev",
			Says:    "environment dev has no desired state: the branch gitopsctr/desired/dev does not exist apply its Units first",
			Allows:  "deploy dev; history -e dev",
		}},
	}.Run(t)
}

func TestMistakesInQueries(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "describe of a misspelt Unit",
			Refuses: "describe unit ap -e dev",
			Says:    `environment dev has no Unit "ap" on gitopsctr/desired/dev did you mean "app"? it has app, db`,
			Allows:  "describe unit app -e dev",
		}, {
			Name:    "describe of a deleted Unit, which still has its history",
			Given:   "remove dev/app; push; delete unit app -e dev --yes; deploy dev",
			Refuses: "describe unit app -e dev",
			Says:    `environment dev has no Unit "app" on gitopsctr/desired/dev it has db it was deleted by … (Finalize deletion of Unit app),`,
			Then:    "stderr see: gitopsctr history app --environment dev",
			Allows:  "history app --environment dev; stdout ¶… app Mark Unit app for deletion¶",
		}, {
			Name:    "describe without a name",
			Refuses: "describe unit -e dev",
			Exit:    cli.ExitUsage,
			Says:    "gitopsctr describe unit needs the name of a Unit",
			Allows:  "describe unit app -e dev",
		}, {
			Name:    "describe without a resource",
			Refuses: "describe",
			Exit:    cli.ExitUsage,
			Says:    "specify a resource: gitopsctr describe unit NAME",
			Allows:  "describe unit app -e dev",
		}, {
			Name:    "describe in an unknown format",
			Refuses: "describe unit app -e dev --output toml",
			Exit:    cli.ExitUsage,
			Says:    `--output must be text, json or yaml, not "toml"`,
			Allows:  "describe unit app -e dev --output yaml",
		}, {
			Name:    "diff with an environment that has no desired state",
			Refuses: "diff -e dev --with-environment prod",
			Says:    "environment prod has no desired state",
			Allows:  "unit prod/db; push; apply -e prod --authored; diff -e dev --with-environment prod",
		}, {
			Name:    "diff of an unknown Unit",
			Refuses: "diff -e dev nothing",
			Says:    `environment dev has no Unit "nothing" on gitopsctr/desired/dev it has app, db`,
			Allows:  "diff -e dev app",
		}, {
			Name:    "diff from a commit of another branch",
			Refuses: "diff -e dev --from-revision HEAD",
			Says:    `revision "HEAD" is not in the history of … its commits are listed by: gitopsctr history --environment dev`,
			Allows:  "diff -e dev --from-revision ${desired/dev~}",
		}, {
			Name:    "diff with only its second revision",
			Refuses: "diff -e dev --to-revision HEAD",
			Exit:    cli.ExitUsage,
			Says:    "--to-revision needs --from-revision",
			Allows:  "diff -e dev --from-revision ${desired/dev} --to-revision ${desired/dev}",
		}, {
			Name:    "diff without an environment",
			Refuses: "diff",
			Exit:    cli.ExitUsage,
			Says:    "specify an environment: --environment NAME… there are dev, prod",
			Allows:  "diff -e dev",
		}, {
			Name:    "history of an unknown Unit",
			Refuses: "history ap -e dev",
			Says:    `environment dev has no Unit "ap" on gitopsctr/desired/dev …it has app, db`,
			Allows:  "history app -e dev",
		}, {
			Name:    "history without a row",
			Refuses: "history -e dev --limit 0",
			Exit:    cli.ExitUsage,
			Says:    "--limit must be 1 or more, not 0",
			Allows:  "history -e dev --limit 1",
		}},
	}.Run(t)
}
