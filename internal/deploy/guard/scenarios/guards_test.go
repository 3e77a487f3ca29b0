package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestUnpushedSource(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		Given:    "unit dev/db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a commit",
			Given:   "release db v2; commit",
			Refuses: "apply -e dev --authored",
			Says:    "is on no branch or tag of origin: other runs could not read the source",
			Allows:  "apply -e dev --authored --dry-run; apply -e dev --authored --allow-unpushed",
		}, {
			Name:    "a commit that only a branch of gitopsctr has",
			Given:   "release db v2; commit; branch gitopsctr/other HEAD",
			Refuses: "apply -e dev --authored",
			Says:    "push it first, or pass --allow-unpushed",
			Allows:  "branch topic HEAD; apply -e dev --authored",
		}, {
			Name:    "an uncommitted document",
			Given:   `write job.yaml {apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: job}, spec: {commands: {apply: exit 0}}}`,
			Refuses: "apply -e dev -f job.yaml",
			Says:    "no commit has job.yaml as in the worktree",
			Allows:  "push; apply -e dev -f job.yaml",
		}},
	}.Run(t)
}

func TestMissingDocuments(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; tag old; unit dev/app; deploy dev --authored --partition all",
		Rows: []enginetest.Row{{
			Name:    "an empty partition",
			Given:   "remove dev/db dev/app; push",
			Refuses: "converge -e dev --yes --authored --partition all",
			Says:    "all Units of partition all would be deleted: app, db",
			Allows:  "converge -e dev --yes --authored --partition all --allow-empty; live dev/db none",
		}, {
			Name:    "paths without documents",
			Refuses: "apply -e dev -f modules",
			Exit:    cli.ExitUsage,
			Says:    "no documents: the given paths hold none",
			Allows:  "apply -e dev -f modules --partition other",
		}, {
			Name:    "a removal at a commit that never had the document",
			Given:   "unit dev/cron; deploy dev; checkout main old",
			Refuses: "delete removed -e dev --yes",
			Says:    "does not contain the deployed commit",
			Allows:  "checkout main; remove dev/cron; push; delete removed -e dev --yes; deploy dev; live dev/cron none",
		}},
	}.Run(t)
}

// job is the document of a Unit without a source, whose commit only the trailers of the desired branch record.
const job = "{apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: job}, spec: {commands: {apply: exit 0}}}"

func TestOlderSource(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit prod/db; tag v1; deploy dev; release db v2; tag v2; deploy dev",
		Rows: []enginetest.Row{{
			Name:  "older files",
			Given: "checkout main v1",
			Skips: "converge -e dev --yes",
			Says:  "is not deployed, because db already has the newer commit",
			Allows: `converge -e dev --yes --allow-older-source; prints on purpose: --allow-older-source; live dev/db v1
				show desired/dev; prints Older-Source-Than: ${v2} (--allow-older-source); checkout main; deploy dev
				live dev/db v2`,
		}, {
			Name:   "older files on a branch without trailers",
			Given:  "checkout desired/dev; squash; checkout main v1",
			Skips:  "converge -e dev --yes",
			Says:   "db already has the newer commit",
			Allows: "checkout main; release db v1; deploy dev; live dev/db v1",
		}, {
			Name:  "an older document without files",
			Given: "write job.yaml " + job + "; tag old; replace job.yaml 0 1; push; apply -e dev -f job.yaml",
			Skips: "apply -e dev -f job.yaml --source-revision old",
			Says:  "job already has the newer commit",
			Allows: `release db v3; tag v3; replace job.yaml exit return; push; apply -e dev -f job.yaml
				deploy dev --authored --source-revision v3 --unit db; live dev/db v3`,
		}, {
			Name: "an older commit after a job for other documents",
			Given: `unit dev/app; tag three; var dev/db size 4; tag four; deploy dev -f deployment/environments/dev/units/db.yaml
				deploy dev -f deployment/environments/dev/units/app.yaml --source-revision three; live dev/app v1
				show desired/dev; prints Source-Revision: ${three} Newest-Source-Revision: ${four}`,
			Skips:  "converge -e dev --yes --authored --source-revision three",
			Says:   "is not deployed, because db already has the newer commit",
			Allows: "deploy dev; omits STALE",
		}, {
			Name: "an older commit that cannot be built, after a rename",
			Given: `unit dev/app; remove modules/app; push; tag broken; remove dev/app; rename dev/db store; deploy dev
				checkout main broken`,
			Skips:  "converge -e dev --yes",
			Says:   "is not deployed, because db already has the newer commit",
			Allows: "checkout main; unit dev/web; remove modules/web; push; ! converge -e dev --yes; prints modules/web; omits STALE",
		}, {
			Name:   "an older list of a partition's members",
			Given:  "unit dev/late; deploy dev --authored --partition all",
			Skips:  "converge -e dev --yes --authored --partition all --source-revision v2",
			Says:   "is not deployed, because late already has the newer commit",
			Allows: "remove dev/late; deploy dev --authored --partition all; live dev/late none",
		}, {
			Name:   "an older commit after a rollback",
			Given:  "release db v3; deploy dev; rollback -e dev --to v2 --reason bad --converge --yes",
			Skips:  "apply -e dev --authored --lift-hold --source-revision v1",
			Says:   "is not deployed, because …already has the newer commit",
			Allows: "apply -e dev --authored --lift-hold; prints RESULT PUBLISHED",
		}, {
			Name:   "an older promotion",
			Given:  "commit; push; promote -e prod; checkout main v2",
			Skips:  "promote -e prod",
			Says:   "is not deployed, because the environment already has the newer commit",
			Allows: "promote -e prod --allow-older-source; prints replaces the newer commit…on purpose",
		}, {
			Name:   "a proven promotion of older documents",
			Given:  "set prod spec.policy.promote proven; push; promote -e prod; commit; push; promote -e prod; checkout main main~",
			Skips:  "promote -e prod",
			Says:   "db already has the newer commit",
			Allows: "promote -e prod --allow-older-source --converge --yes; live prod/db v2",
		}, {
			Name:   "a proven promotion of older files",
			Given:  "set prod spec.policy.promote proven; push; promote -e prod",
			Skips:  "promote -e prod --release v1",
			Says:   "db already has the newer commit",
			Allows: "promote -e prod --release v1 --allow-older-source --converge --yes; live prod/db v1",
		}},
	}.Run(t)
}

func TestSupersededRun(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app; deploy dev; mark start desired/dev; release db v2; tag v2",
		Rows: []enginetest.Row{{
			Name:   "a newer commit is applied",
			Given:  "release db v3; push; apply -e dev --authored; race desired/dev start; checkout main v2",
			Skips:  "apply -e dev --authored",
			Says:   "another run has meanwhile given db the newer commit",
			Allows: "checkout main; deploy dev; live dev/db v3",
		}, {
			Name:   "a Unit is deleted",
			Given:  "delete unit app -e dev --yes --keep-resources; race desired/dev start",
			Skips:  "apply -e dev --authored",
			Says:   "another run has meanwhile deleted app",
			Allows: "deploy dev; live dev/db v2",
		}},
	}.Run(t)
}

func TestUnpromotedDocuments(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit prod/db; unit prod/app db; set prod spec.policy.changesBy promotion; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "before the first promotion",
			Refuses: "converge -e prod --yes --authored",
			Says:    "prod has changesBy: promotion, and no promotion has released them",
			Allows:  "promote -e prod; converge -e prod --yes --authored; live prod/db v1",
		}, {
			Name:    "of a later commit",
			Given:   "promote -e prod; release db v2; push",
			Refuses: "converge -e prod --yes --authored",
			Says:    "no promotion has released them",
			Allows:  "deploy prod; live prod/db v1",
		}, {
			Name:      "of a promotion that another has replaced",
			Given:     "promote -e prod; var prod/app size 2; push; promote -e prod; race desired/prod desired/prod~",
			LeavesOut: "converge -e prod --yes",
			Says:      "another run has meanwhile given app the newer commit",
			Allows:    "converge -e prod --yes; live prod/app v1 input=v1 size=2",
		}},
	}.Run(t)
}
