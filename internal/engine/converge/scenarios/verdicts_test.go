package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestReportStatesTheResultOfTheRun(t *testing.T) {
	enginetest.Table{
		Given: `set project spec.effectLease {store: {branch: {ref: gitopsctr/leases}}}; remove prod; unit dev/net; unit dev/app net
			push
			apply -e dev --authored
			stderr RESULT PUBLISHED: gitopsctr/desired/dev advanced to … 1 unit ready (net): run converge… 1 unit waits (app)`,
		Rows: []enginetest.Row{{
			Name:   "nothing to publish is not nothing to do",
			Skips:  "apply -e dev --authored --verbose",
			Says:   "RESULT UNCHANGED: no drivers ran… 1 unit ready (net): run converge… 1 unit waits (app)",
			Then:   "stderr DONE dev: nothing to publish… 1 unit ready (net): run converge… 1 unit waits (app); omits ¶…clean¶",
			Allows: "deploy dev; deploy dev --verbose; stderr DONE dev: nothing to do, 2 units clean",
		}, {
			Name:      "a run without documents leaves the consumer waiting",
			LeavesOut: "converge -e dev --authored=false --yes",
			Says:      "RESULT WAIT: 1/2 units clean… waiting: app… drivers ran for net",
			Then:      "status -e dev; stdout NEXT gitopsctr converge -e dev applies the pushed changes",
			Allows:    "deploy dev; stderr RESULT CLEAN: 2/2 units… drivers ran for app",
		}, {
			Name: "status names the obstacle to a deletion and the run that finishes it",
			Given: `deploy dev; delete unit net -e dev --yes; status -e dev
				stdout NEXT none ready… delete or change the consumers of net first
				delete unit app -e dev --yes; status -e dev; stdout NEXT gitopsctr converge -e dev finishes the deletion of app`,
			Succeeds: "converge -e dev --authored=false --yes",
			Says:     "DESTROY SUCCEEDED: app (torn down,",
			Then:     "omits no changes; stderr RESULT CLEAN: 0/0 units, 2 deleted… drivers ran for app, net",
		}, {
			Name:    "the JSON of a failed converge has its problem, its leases and the revision",
			Refuses: "converge -e dev --authored=false --unit nope --yes --output json",
			Prints:  `"operation": "converge"`,
			Then: `stdout "environment": "dev"; stdout "result": "failed"; stdout "revision": "${desired/dev}"
				stdout "message": "environment dev has no Unit …nope; stdout "leases": []`,
			Allows: "deploy dev --authored=false --unit net",
		}, {
			Name:    "so has that of a failed plan",
			Refuses: "plan -e dev --source-revision nope --output json",
			Prints:  `"operation": "plan"`,
			Then: `stdout "result": "failed"; stdout "ref": "gitopsctr/desired/dev"; stdout "revision": "${desired/dev}"
				stdout "severity": "error"`,
			Allows: "plan -e dev",
		}, {
			Name:    "that of a failed status names the environment",
			Refuses: "status -e nope --output json",
			Prints:  `"environment": "nope"`,
			Then:    `stdout "severity": "error"`,
			Allows:  "status -e dev",
		}},
	}.Run(t)
}

func TestEnvironmentWithoutUnits(t *testing.T) {
	enginetest.Table{
		Steps: sharedSteps,
		Given: "remove prod; push",
		Rows: []enginetest.Row{{
			Name:   "every command succeeds, and moves no branch",
			Given:  "validate; stderr VALID 2 documents across 1 environment; every-command",
			Skips:  "verify -e dev",
			Prints: "NONE nothing to verify: environment dev has no Units",
			Allows: "unchanged apply -e dev --authored; stderr NONE nothing to apply: environment dev has no Units",
		}, {
			Name:     "also after its last Unit is deleted",
			Given:    "unit dev/web; deploy dev; remove dev/web; push; delete unit web -e dev --yes",
			Succeeds: "converge -e dev --yes",
			Then:     "files desired/dev; omits ¶units/; every-command",
		}, {
			Name:    "a path elsewhere is still an error",
			Refuses: "apply -e dev -f elsewhere --source-revision HEAD",
			Says:    "elsewhere: file does not exist in the source revision",
			Allows:  "apply -e dev -f deployment/environments/dev/units",
		}, {
			Name: "so is a promotion",
			Given: `copy dev deployment/environments/prod/environment.yaml; set prod metadata.name prod
				set prod spec.promotion.allowedSources [dev]; push`,
			Refuses: "promote --from-environment dev --to-environment prod --authored",
			Exit:    cli.ExitUsage,
			Says:    "prod has no documents",
			Allows:  "unit dev/web; unit prod/web; deploy dev; promote --from-environment dev --to-environment prod --authored",
		}, {
			Name:    "and so is a named Unit",
			Refuses: "verify -e dev --unit web",
			Says:    "has no desired state",
			Allows:  "verify -e dev",
		}},
	}.Run(t)
}
