package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestDependsOnOrdersTheDrivers(t *testing.T) {
	enginetest.Table{
		// a depends on b, which waits for a value of c.
		Given: `unit dev/c; unit dev/b c; unit dev/a; set dev/a spec.dependsOn [b]; deploy dev --authored --partition all
			ran dev/c dev/b dev/a`,
		Rows: []enginetest.Row{{
			Name:   "a failed dependency holds the Unit back",
			Given:  "release a v2; release b v2; push; break dev/b",
			Blocks: "converge -e dev --yes",
			Says:   "the Unit is broken",
			Then:   "ran dev/b",
			Allows: "mend dev/b; deploy dev; ran dev/b dev/a",
		}, {
			Name:     "a change of the dependency alone does not deploy the Unit again",
			Given:    "release c v2; push; plan -e dev",
			Succeeds: "converge -e dev --yes",
			Then:     "ran dev/c dev/b",
		}, {
			Name:      "an unknown dependency makes it wait",
			Given:     "set dev/a spec.dependsOn [typo]; release a v2; push",
			LeavesOut: "converge -e dev --yes",
			Says:      `WAIT a: dependency is not ready: typo…a.yaml:…: no Unit "typo" is known`,
			Then:      "ran none",
			Allows:    "set dev/a spec.dependsOn [b]; deploy dev; ran dev/a",
		}, {
			Name:    "a cycle through a reference is invalid",
			Given:   "set dev/c spec.dependsOn [a]",
			Refuses: "validate",
			Says:    "a.yaml:…a -> b -> c -> a",
			Allows:  "unset dev/c spec.dependsOn; validate",
		}, {
			Name:     "a teardown has the reverse order",
			Given:    "remove dev/a dev/b dev/c; push",
			Succeeds: "converge -e dev --authored --yes --partition all --allow-empty",
			Then:     "ran dev/a dev/b dev/c",
		}},
	}.Run(t)
}

func TestFailureStopsOnlyConsumers(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/net; unit dev/app net; unit dev/other; push; break dev/net",
		Rows: []enginetest.Row{{
			Name: "the other Units finish, and the next run continues",
			Given: `! converge -e dev --yes; stderr APPLY FAILED; stderr the Unit is broken; stderr FAILED gitopsctr: Unit net failed
				live dev/other v1; live dev/app none; files observed/dev
				stdout .gitopsctr/attempts/units/net.json .gitopsctr/deployments/units/other.json units/other.yaml; omits ¶units/net
				omits app; mend dev/net`,
			Succeeds: "converge -e dev --yes",
			Says:     "RESULT CLEAN: 3/3 units",
			Then:     "ran dev/net dev/app",
		}, {
			Name:   "JSON names the failure of a run without documents",
			Given:  "mend dev/net; deploy dev; release net v2; push; apply -e dev --authored; break dev/net",
			Blocks: "converge -e dev --authored=false --yes --output json",
			Prints: `"result": "failed"…"unit": "net"…"outcome": "failed"`,
			Allows: "mend dev/net; deploy dev; live dev/app v1 input=v2",
		}},
	}.Run(t)
}

func TestRerunAfter(t *testing.T) {
	enginetest.Table{
		// smoke and shop/web follow app, shop/api is their sibling, and reader reads the commit of app.
		Given: `set dev spec.policy.equalInputs carry; unit dev/app; unit dev/smoke app; set dev/smoke spec.rerunAfter [app]
			echo dev/reader; set dev/reader spec.inputs.VALUE {fromReceipt: {unit: app, pointer: /applied/sourceRevision}}
			stack dev/shop; set template spec.unitTemplates.web.spec.rerunAfter [app]
			set template spec.unitTemplates.check {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {rerunAfter: [api]}}
			set template spec.unitTemplates.check.spec.commands.apply test ! -e "$FAULT"; deploy dev; mark good desired/dev`,
		Rows: []enginetest.Row{{
			Name: "a deployment that changes nothing is not tested, and a merge does not block the reader of its commit",
			Given: `write modules/app/notes.tf # a comment; push; plan -e dev --out ${dir}/plan.json; stdout ==> reader; omits ==> smoke
				amend Edit Squashed`,
			Succeeds: "converge -e dev --yes --reviewed ${dir}/plan.json",
			Then:     "ran dev/app",
		}, {
			Name: "a release with the same outputs is tested, as its plan announces",
			Given: `var dev/app size 2; push; plan -e dev --out ${dir}/plan.json; stdout ==> smoke
				stdout ==> shop/web…it reruns after app`,
			Succeeds: "converge -e dev --yes --reviewed ${dir}/plan.json",
			Then:     "stderr SUCCEEDED: smoke; stderr SUCCEEDED: shop/web; omits SUCCEEDED: shop/check; deploy dev; stderr no drivers ran",
		}, {
			Name: "a change that no document shows is tested without a review",
			Given: `plan -e dev --out ${dir}/empty.json; drift dev/app manual; reconcile -e dev --unit app --reapply --yes
				status -e dev; stdout smoke …app was deployed again`,
			Succeeds: "converge -e dev --yes --reviewed ${dir}/empty.json",
			Says:     "SUCCEEDED: smoke",
		}, {
			Name:     "in a template, a local name is the sibling",
			Given:    "set template spec.unitTemplates.api.spec.terraform.variables.size 2; push",
			Succeeds: "converge -e dev --yes",
			Says:     "SUCCEEDED: shop/check",
			Then:     "omits SUCCEEDED: smoke",
		}, {
			Name: "a release that has failed its unchanged test is no target for a rollback",
			Given: `set template spec.unitTemplates.check.spec.env.FAULT ${dir}/fault; deploy dev; write fault yes
				set template spec.unitTemplates.api.spec.terraform.variables.size 2; push; ! converge -e dev --yes; stderr FAILED…shop/check
				mark untested desired/dev; remove fault; set template spec.unitTemplates.api.spec.terraform.variables.size 3; deploy dev`,
			Refuses: "rollback -e dev --to ${untested} --reason test --dry-run",
			Says:    "was never fully deployed",
			Allows:  "rollback -e dev --to ${good} --reason test --dry-run",
		}, {
			Name:     "a rollback is tested",
			Given:    "var dev/app size 2; deploy dev; rollback -e dev --to ${good} --reason bad --yes",
			Succeeds: "converge -e dev --yes",
			Says:     "SUCCEEDED: smoke",
			Then:     "live dev/app v1",
		}, {
			Name:    "a Unit cannot follow itself",
			Given:   "set dev/smoke spec.rerunAfter [smoke]",
			Refuses: "validate",
			Says:    "smoke.yaml:…: /spec/rerunAfter: a Unit cannot depend on itself",
			Allows:  "set dev/smoke spec.rerunAfter [app]; validate",
		}},
	}.Run(t)
}

func TestSettingsOfAUnitInATemplate(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		// third has dependsOn in its spec and an input outside its directory, and second has dependsOn beside its spec.
		Given: `chain; remove dev/beta; write extra.txt one; unset template spec.unitTemplates.third.dependsOn
			set template spec.unitTemplates.third.spec.dependsOn [second]
			set template spec.unitTemplates.third.spec.source.extraInputs [extra.txt]
			unset template spec.unitTemplates.third.spec.terraform.variables.size
			unset template spec.unitTemplates.second.spec.terraform.variables.size
			push`,
		Rows: []enginetest.Row{{
			Name:     "both forms of dependsOn order the drivers",
			Succeeds: "converge -e dev --yes",
			Then:     "ran dev/alpha/first dev/alpha/second dev/alpha/third",
		}, {
			Name: "prepare gets the variables of its own Unit, also from a parameter",
			Given: `set template spec.unitTemplates.job {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}
				set template spec.unitTemplates.job.spec.source.path modules/link
				set template spec.unitTemplates.job.spec.prepare [echo job-$WORD-end]
				set template spec.unitTemplates.job.spec.env.WORD {fromParameter: {name: word}}
				set template spec.unitTemplates.late {apiVersion: unit.gitopsctr.io/v1, kind: Command, dependsOn: [job], spec: {commands: {apply: "true"}}}
				set template spec.unitTemplates.late.spec.source.path modules/link
				set template spec.unitTemplates.late.spec.prepare [echo late-$WORD-end]; push`,
			Succeeds: "converge -e dev --yes",
			Says:     "job-hello-end…late--end",
		}, {
			Name:     "an extra input is planned from the worktree, and deployed",
			Given:    "deploy dev; write extra.txt two; unchanged plan -e dev --worktree; stdout ==> alpha/third; push",
			Succeeds: "converge -e dev --yes",
			Says:     "SUCCEEDED: alpha/third",
		}, {
			Name:    "only the form in the spec is not portable",
			Refuses: "validate --portable",
			Says:    "¶…/spec/unitTemplates/third/spec/dependsOn",
			Then:    "omits /spec/unitTemplates/second/dependsOn",
			Allows:  "validate",
		}},
	}.Run(t)
}
