package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestPlan(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; unit dev/cache; deploy dev; mark old HEAD",
		Rows: []enginetest.Row{{
			Name:   "a plan changes nothing, and gives the consumer the planned outputs",
			Given:  "release db v2; push",
			Skips:  "plan -e dev",
			Prints: "PLANNED: 2 to change, 1 unchanged",
			Allows: "deploy dev; ran dev/db dev/app",
		}, {
			Name:   "no driver plans when only documents are compared",
			Given:  "remove modules/cache/release; push",
			Skips:  "plan -e dev --documents-only",
			Prints: "1 not planned",
			Allows: "! plan -e dev; prints FAILED: cache",
		}, {
			Name:    "the consumer of a failed plan gets only the last values",
			Given:   "remove modules/db/release; release app v2; push",
			Refuses: "plan -e dev",
			Prints:  "FAILED: db",
			Then:    "stdout planned with last values: db.release (the plan of db failed)",
			Allows:  "release db v2; push; plan -e dev; omits last values",
		}, {
			Name:   "a selection leaves out the other Units",
			Given:  "release db v2; release cache v2; push",
			Skips:  "plan -e dev --unit cache",
			Prints: "PLANNED: 1 to change¶",
			Allows: "plan -e dev; stdout PLANNED: 3 to change",
		}, {
			Name:    "an unknown Unit",
			Refuses: "plan -e dev --unit ap",
			Says:    `has no Unit "ap"`,
			Allows:  "plan -e dev --unit app",
		}, {
			Name:   "an older commit is planned, with the warning that a converge would stop",
			Given:  "release cache v2; deploy dev",
			Skips:  "plan -e dev --authored --source-revision ${old}",
			Prints: "STALE commit…is not deployed, because",
			Allows: "plan -e dev; omits STALE",
		}, {
			Name:   "a marked Unit is planned as a teardown",
			Given:  "delete unit cache -e dev --yes; remove dev/cache; push",
			Skips:  "plan -e dev",
			Prints: "1 unit will be deleted",
			Allows: "deploy dev; live dev/cache none",
		}},
	}.Run(t)
}

func TestWarningAdvisesOnlyMissingSettings(t *testing.T) {
	const plan = "plan -e prod --authored"
	enginetest.Table{
		Given: "unit dev/app; unit prod/app; deploy dev; promote --from-environment dev --to-environment prod --authored; release app v2; push",
		Rows: []enginetest.Row{{
			Name:     "without a policy",
			Succeeds: plan,
			Says:     "files that dev has not run…deploy them to dev first, because prod refuses them until then",
			Then:     "omits spec.policy",
		}, {
			Name:     "with promotions of the head",
			Given:    "set prod spec.policy.promote head; push",
			Succeeds: plan,
			Says:     "files that dev has not run…to refuse such files, remove spec.policy.promote",
		}, {
			Name:     "with changesBy",
			Given:    "set prod spec.policy.changesBy promotion; push",
			Succeeds: plan,
			Says:     "deploy them to dev first",
			Then:     "omits spec.policy; omits --authored=false",
		}, {
			Name:     "with proven promotions",
			Given:    "set prod spec.policy.promote proven; push",
			Succeeds: plan,
			Then:     "omits spec.policy; omits has not run",
		}},
	}.Run(t)
}

func TestPlanOfADocumentThatCannotBeBuilt(t *testing.T) {
	enginetest.Table{
		Given: "manifests dev/web; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "it fails although an earlier version is published",
			Given:   "release web v2; push; apply -e dev --authored; release web invalid; push",
			Refuses: "plan -e dev",
			Prints:  "FAILED: web",
			Allows:  "release web v3; push; plan -e dev; omits FAILED",
		}},
	}.Run(t)
}
