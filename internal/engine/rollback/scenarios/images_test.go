package scenarios

import (
	"context"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A registry has the images of all releases but one.
type registry struct{ expired string }

func (r registry) Has(_ context.Context, uri string) (bool, error) {
	return !strings.Contains(uri, "/"+r.expired+"@"), nil
}

func (registry) Check(context.Context, string) error { return nil }

var registrySteps = map[string]enginetest.Step{
	"lose": targetSteps["lose"],
	"expire": func(w *enginetest.World, release string) {
		w.Configure = func(c *engine.Config) { c.Images = registry{expired: release} }
	},
}

func TestRollbackOfImage(t *testing.T) {
	enginetest.Table{
		Steps: registrySteps,
		Given: "unit dev/app; image dev/img app; tag v1; deploy dev; mark good desired/dev; release img v2; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a shared image that its registry has deleted",
			Given:   "unit dev/cron; image dev/img cron; release img v2; deploy dev; expire v1",
			Refuses: "rollback -e dev --to ${good} --reason bad --unit app",
			Says:    "is gone from its registry, and no Unit of the rollback publishes it",
			Allows: `rollback -e dev --to ${good} --reason bad --unit app --dry-run; prints the rollback will be refused; expire v0
				rollback -e dev --to ${good} --reason bad --unit app --converge --yes; live dev/app v1 image=v1`,
		}, {
			Name:   "a producer that another run has locked",
			Given:  "lock dev/img",
			Skips:  "rollback -e dev --to ${good} --reason bad --unit app --dry-run",
			Says:   "img: this Unit is not rolled back with the Units that use its build: another run has locked it",
			Allows: "unlock dev/img; rollback -e dev --to ${good} --reason bad --unit app --dry-run; prints img is rolled back too",
		}, {
			Name:  "a producer that is being deleted",
			Given: "delete unit img -e dev --yes",
			Skips: "rollback -e dev --to ${good} --reason bad --unit app --dry-run",
			Says:  "img: this Unit is not rolled back with the Units that use its build: it is being deleted",
			Allows: `delete unit img -e dev --yes --cancel; rollback -e dev --to ${good} --reason bad --unit app --dry-run
				prints img is rolled back too`,
		}, {
			Name: "a producer that had another kind",
			Given: `unit dev/other; deploy dev; mark good desired/dev; image dev/other app
				release other v3; deploy dev`,
			LeavesOut: "rollback -e dev --to ${good} --reason bad --unit app --converge --yes",
			Says:      "other: this Unit is not rolled back with the Units that use its build: it had another kind at",
			Allows:    "live dev/other v3; live dev/app v1 image=v2",
		}, {
			Name: "a producer that had not run",
			Given: `image dev/other; push; apply -e dev --authored; mark good desired/dev
				image dev/other app; release other v3; deploy dev`,
			LeavesOut: "rollback -e dev --to ${good} --reason bad --unit app --converge --yes",
			Says:      "other: this Unit is not rolled back with the Units that use its build: it was never deployed as",
			Allows:    "live dev/other v3; live dev/app v1 image=v2",
		}, {
			Name: "a producer that needed a deleted Unit",
			Given: `unit dev/db; set dev/img spec.dependsOn [db]; deploy dev
				mark good desired/dev; image dev/img; release img v3; deploy dev; delete unit db -e dev --yes`,
			Skips: "rollback -e dev --to ${good} --reason bad --unit app --dry-run",
			Says:  "use its build: it needed db, which has been deleted",
			Allows: `delete unit db -e dev --yes --cancel; rollback -e dev --to ${good} --reason bad --unit app --dry-run
				prints img is rolled back too`,
		}, {
			Name: "a producer whose source commit is gone",
			Given: `release img v3; tag v3; deploy dev; mark lost desired/dev
				checkout main main~; release img v4; deploy dev; lose v3`,
			Skips:  "rollback -e dev --to ${lost} --reason bad --unit app --dry-run",
			Says:   "img: this Unit is not rolled back with the Units that use its build: its source commit…is not available",
			Allows: "rollback -e dev --to ${good} --reason bad --unit app; prints img is rolled back too",
		}, {
			Name:      "a producer that is newer than the target",
			Given:     "release app v2; image dev/other app; deploy dev",
			LeavesOut: "rollback -e dev --to ${good} --reason bad --unit app --converge --yes",
			Says:      "other: this Unit is not rolled back with the Units that use its build: it did not exist at",
			Allows:    "live dev/other v1; live dev/app v1 image=v1",
		}},
	}.Run(t)
}
