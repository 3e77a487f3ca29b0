package scenarios

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	// rollBackInDev lacks the name of the service.
	rollBackInDev = "passes dev operation=rollback environment=dev reason=errors revision=${first} service="
	allStages     = " operation=converge environment=all+stages"
)

func TestJobsOfAPipeline(t *testing.T) {
	enginetest.Table{
		Steps: jobSteps("shared dev prod"),
		Given: pipeline,
		Rows:  slices.Concat(buildRows(), withdrawalRows(), heldServiceRows()),
	}.Run(t)
}

// A job takes no build of a later commit, unless its environment has it already.
func buildRows() []enginetest.Row {
	const (
		passed      = "release build v2; jobs shared dev; mark v2 main; "
		failsInDev  = "; jobs shared; drift dev/billing/web down; break dev/billing/web; fails dev; mend dev/billing/web"
		prodRuns    = "live prod/billing/api v1 input="
		stillAtV1   = prodRuns + "v1"
		ownBuildRan = prodRuns + "v2"
	)
	return []enginetest.Row{{
		Name:     "a later build has failed in dev",
		Given:    passed + "release build v3" + failsInDev + "; live dev/billing/api v1 input=v3",
		Succeeds: "passes prod@v2",
		Then:     ownBuildRan,
	}, {
		Name: "only the run of a build knows whether its tests and approvers agree",
		Given: passed + "jobs prod; release build v3; jobs shared dev; mark v3 main; release build v4" + failsInDev +
			"; release build v5; break shared/build; fails shared",
		Succeeds: "passes prod@v2",
		Then:     ownBuildRan + "; passes prod@v3; " + prodRuns + "v3; passes prod@v2; ran none",
	}, {
		Name:   "a revert withdraws a build",
		Given:  passed + "release build v1; push",
		Skips:  "fails prod@v2",
		Prints: "billing/api: main is now at…, which returns build in shared to an earlier version",
		Allows: "release build v3; jobs shared dev prod; " + prodRuns + "v3",
	}, {
		Name:   "the rollback of its consumer withdraws a build",
		Given:  passed + rollBackInDev + "billing",
		Skips:  "fails prod",
		Prints: "dev has since returned billing/api",
		Then:   "output result stale; fails route; stdout ¶::error…errors…dev cannot be deployed",
		Allows: "lift-hold -e dev; release build v3; jobs shared dev prod; " + prodRuns + "v3",
	}, {
		Name:     "the Receipt of an operator's later build names no run",
		Given:    "release build v2; jobs shared; mark v2 main; release build v3; deploy shared",
		Succeeds: "passes dev@v2",
		Then:     "live dev/billing/api v1 input=v2",
	}, {
		Name:      "dev has skipped a build for a later one",
		Given:     "release build v2; deploy shared; mark v2 main; release build v3; jobs shared dev",
		LeavesOut: "passes dev@v2",
		Prints:    "¶::warning…dev has not deployed this version of billing/api…prod cannot be deployed",
		Then:      "output next; passes prod@v2; stdout billing is left out; " + stillAtV1,
		Allows:    "jobs prod; " + prodRuns + "v3",
	}}
}

// A job that waited deploys no change that an earlier stage has rolled back, or that was reverted beside other work.
func withdrawalRows() []enginetest.Row {
	const (
		passed = "release orders v2; jobs dev; mark v2 main; "
		size   = " spec.overrides.api.terraform.variables.size "
	)
	return []enginetest.Row{{
		Name:   "a release stays withdrawn after the hold has ended and dev has a fix",
		Given:  passed + rollBackInDev + "orders",
		Skips:  "fails prod@v2",
		Prints: "was not deployed: orders/api: dev has since returned orders/api to an earlier version",
		Then:   "output result stale; lift-hold -e dev; release orders v3; jobs dev; unchanged fails prod@v2",
		Allows: "jobs prod; live prod/orders/api v3",
	}, {
		Name:   "a revert counts before any stage has run it, although the head still has work for the Unit",
		Given:  passed + "release orders v3; jobs dev; mark v3 main; release orders v2; push",
		Skips:  "fails prod@v3",
		Prints: "main is now at…, which returns orders/api in dev to an earlier version",
		Allows: "passes prod@v2; live prod/orders/api v2",
	}, {
		Name:     "the rollback of a release that prod runs already stops no setting",
		Given:    passed + "jobs prod; set prod/orders" + size + "2; " + rollBackInDev + "orders",
		Succeeds: "passes prod",
		Then:     "live prod/orders/api v2 size=2",
	}, {
		Name:   "the revert of a setting counts, although the head changes another service",
		Given:  "set prod/orders" + size + "2; push; mark job main; unset prod/orders spec.overrides; set prod/billing" + size + "2; push",
		Skips:  "fails prod@job",
		Prints: "orders/api: main is now at…, which does not make this change in prod",
		Allows: "passes prod" + allStages + "; live prod/billing/api v1 input=v1 size=2",
	}, {
		Name:   "a withdrawn release that prod has published is not retried beside another service",
		Given:  passed + "release billing v2; jobs dev; apply -e prod --authored; " + rollBackInDev + "orders",
		Skips:  "fails prod",
		Prints: "dev has since returned orders/api",
		Then:   "output result stale",
		Allows: "lift-hold -e dev; release orders v3; jobs dev prod; live prod/orders/api v3",
	}}
}

// A held service stays out of the later stages, and the others continue.
func heldServiceRows() []enginetest.Row {
	const withoutBuild = "live prod/billing/api v1 input=v1"
	return []enginetest.Row{{
		Name: "neither the hold of dev nor one of prod lets a build through",
		Given: "release build v2; jobs shared dev; " + rollBackInDev + "billing\n" +
			"release orders v2; jobs dev; output result held; output next 3",
		LeavesOut: "passes prod",
		Prints:    "¶::warning…billing is left out: it is on hold in dev (…): errors",
		Then: "live prod/orders/api v2; " + withoutBuild +
			"; hold -e prod --stack billing --reason audit; release orders v3; jobs dev prod; live prod/orders/api v3; " + withoutBuild,
		Allows: "lift-hold -e prod; lift-hold -e dev; jobs dev prod; live prod/billing/api v1 input=v2",
	}, {
		Name:      "the end of a hold releases nothing that dev has left out",
		Given:     "hold -e dev --stack orders --reason incident; release orders v2; release build v2; jobs shared dev; lift-hold -e dev",
		LeavesOut: "passes prod",
		Prints:    "orders is left out: dev has not deployed this version",
		Then:      "live prod/billing/api v1 input=v2; live prod/orders/api v1",
		Allows:    "jobs dev prod; live prod/orders/api v2",
	}, {
		Name: "the page of a failed stage has the rollbacks after which the other services continue",
		Given: `unit dev/mailer; jobs dev; mark good desired/dev; release orders v2; release mailer v2; release build v2; jobs shared
			break dev/orders/api; break dev/mailer`,
		Succeeds: "fails dev",
		Then: "page; prints for `dev` with the operation `rollback`, `service` set to `orders`, `revision` set to `${good}`\n" +
			"prints ¶gitopsctr rollback -e dev --service orders --; prints ¶gitopsctr rollback -e dev --unit mailer --\n" +
			"prints `converge` for `all stages`; mend dev/orders/api; mend dev/mailer; run-rollbacks; live dev/orders/api v1\n" +
			"passes route" + allStages + "; output next 3; passes prod" + allStages + "; live prod/billing/api v1 input=v2; live prod/orders/api v1",
	}}
}

// The hold of an earlier stage lets through the version that its rollback restored, and the later environment's own settings.
// The Unit dns has the files of the module dns in dev, and those of the module zone in prod.
func TestHoldOfAnEarlierStage(t *testing.T) {
	const (
		size       = " spec.overrides.api.terraform.variables.size 2"
		disk       = " spec.overrides.api.terraform.variables.disk 3"
		rolledBack = `release orders bad; release build bad; release dns bad; release zone bad; jobs shared dev prod
			rollback -e dev --to previous --reason errors --yes`
	)
	enginetest.Table{
		Steps: jobSteps("shared dev prod"),
		Given: "unit dev/dns; unit prod/dns; set prod/dns spec.source.path modules/zone; copy modules/dns/main.tf modules/zone/main.tf\n" +
			"release zone v1; " + pipeline,
		Rows: []enginetest.Row{{
			Name: "a revert waits until dev has deployed the rollback, and a later hold stops it again",
			Given: rolledBack + "; set prod/orders" + size + `; release zone own; jobs prod; live prod/dns own; live prod/orders/api bad size=2
				release orders v1; release build v1; release dns v1; jobs shared`,
			LeavesOut: "passes prod",
			Prints:    "orders is left out: it is on hold in dev (…): errors",
			Then: `jobs dev; output next 3; hold -e dev --stack orders --reason doubts; keep-lift
				jobs prod; live prod/billing/api v1 input=v1; live prod/orders/api bad size=2`,
			Allows: "run-kept; jobs prod; live prod/orders/api v1 size=2",
		}, {
			Name: "neither a template's setting nor a copy from dev is prod's own",
			Given: `set template spec.unitTemplates.api.spec.terraform.variables.image "${{ environment }}:2"
				set dev/billing` + disk + "; set prod/billing" + size + `; release dns suspect; release zone suspect
				jobs dev; hold -e dev --reason suspect
				jobs prod; live prod/dns v1; live prod/orders/api v1; live prod/billing/api v1 input=v1 size=2; set prod/billing` + disk,
			LeavesOut: "passes prod",
			Prints:    "billing is left out: it is on hold in dev (…): suspect",
			Then:      "ran none",
			Allows:    "lift-hold -e dev; jobs prod; live prod/dns suspect; live prod/billing/api v1 disk=3 input=v1 size=2",
		}},
	}.Run(t)
}

// Further pushes alone do not stop a job that waited.
func TestJobBehindTheHead(t *testing.T) {
	const deployed = "live prod/app v2"
	enginetest.Table{
		Steps: jobSteps("prod"),
		Given: "unset prod spec.promotion; unit prod/app; jobs prod; release app v2; push; mark job main",
		Rows: []enginetest.Row{{
			Name: "it deploys its own commit", Given: "release app v3", Succeeds: "passes prod@job", Then: deployed,
		}, {
			Name: "a re-run has no work, and neither has the head", Given: "write README more; passes prod@job; " + deployed,
			Succeeds: "passes prod@job", Then: "omits was not deployed",
		}, {
			Name: "a broken head is no revert", Given: "set prod/app kind Stuck", Succeeds: "passes prod@job", Then: deployed,
		}, {
			Name: "nor is a head without the environment", Given: "remove deployment/environments/prod", Succeeds: "passes prod@job", Then: deployed,
		}},
	}.Run(t)
}

// An approval deploys the blocked Unit and its consumers from the blocked run's commit, and nothing else of the branch's head.
func TestJobsOfAnApproval(t *testing.T) {
	const (
		converge = " operation=converge environment=prod"
		approve  = converge + " approve=KEPT"
		blocked  = "unset prod/db spec.terraform.variables.size; release db v2; fails prod; keep-codes; "
		failsDev = "release orders v2; break dev/orders; fails dev"
	)
	enginetest.Table{
		Steps: jobSteps("dev prod"),
		Given: `unset prod spec.promotion; set prod spec.policy.destroy approve
			unit dev/orders; unit prod/orders; unit prod/db; var prod/db size 2; unit prod/client db; jobs dev prod`,
		Rows: []enginetest.Row{{
			Name:   "after a revert, the code applies nothing",
			Given:  blocked + "var prod/db size 2; release db v1; push",
			Skips:  "fails prod" + approve,
			Prints: "was not deployed",
			Then:   "output result stale",
			Allows: "jobs prod; live prod/db v1 size=2",
		}, {
			Name:     "it leaves out the later commits, and a second run changes nothing",
			Given:    blocked + "release db v3; release client v2; " + failsDev,
			Succeeds: "passes route" + approve,
			Then: "page; prints `client` `modules/client` | deploy…`db` `modules/db` | deploy; omits modules/orders; prints ¶> `db` destroys `size`\n" +
				"passes prod" + approve + "; ran prod/db prod/client; live prod/db v2; live prod/client v1 input=v2; live prod/orders v1\n" +
				"unchanged passes route" + approve + "; unchanged passes prod" + approve + "\n" +
				"fails route" + converge + " approve=db:0123456789abcdef; stdout name no Unit that is blocked in prod",
		}, {
			Name:     "the approvers of any other converge see what bypasses dev",
			Given:    failsDev,
			Succeeds: "passes route" + converge,
			Then: "output next 2; page; prints `orders` `modules/orders` | deploy ⚠️ **dev has not deployed this version\n" +
				"passes prod" + converge + "; live prod/orders v2",
		}, {
			Name:     "the approval of a teardown does not bring the Unit back from an earlier commit",
			Given:    "remove prod/db prod/client; release orders v2; fails prod operation=delete-removed environment=prod; keep-codes",
			Succeeds: "passes route" + approve,
			Then:     "page; prints ¶| `db` `modules/db` | **destroy**; passes prod" + approve + "; live prod/db none; live prod/orders v1",
		}},
	}.Run(t)
}
