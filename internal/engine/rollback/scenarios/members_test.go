package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRollbackKeepsNewerUnits(t *testing.T) {
	enginetest.Table{
		// The second release adds a Unit, a Stack, and a Unit of the template that reads an output of that release.
		Given: `unit dev/app; stack dev/shop; unset template spec.unitTemplates.web; deploy dev; mark good desired/dev
			remove template; stack dev/shop; stack dev/blog; unit dev/worker app; release app v2; release shop v2; release blog v2
			set template spec.unitTemplates.api.spec.terraform.observeOutputs [release, size]
			set template spec.unitTemplates.web.spec.terraform.variables.input.fromReceipt.pointer /outputs/size
			deploy dev; mark bad desired/dev`,
		Rows: []enginetest.Row{{
			Name:   "a consumer of the selected Unit",
			Skips:  "rollback -e dev --to ${good} --reason bad --unit app --dry-run",
			Says:   "worker: this Unit did not exist at …, and stays as it is",
			Then:   "stderr ¶…would go back to …: app (changed)¶",
			Allows: "rollback -e dev --to ${good} --reason bad --unit app --converge --yes; live dev/app v1",
		}, {
			Name:   "a Unit of the selected Stack",
			Skips:  "rollback -e dev --to ${good} --reason bad --stack shop --dry-run",
			Says:   "shop/web: this Unit did not exist",
			Then:   "stderr ¶…would go back to …: shop/api (changed)¶",
			Allows: "rollback -e dev --to ${good} --reason bad --stack shop --converge --yes; live dev/shop/api v1",
		}, {
			Name:     "all of them, until the next release goes forward",
			Succeeds: "rollback -e dev --to ${good} --reason bad --yes",
			Says:     "blog/api: this Unit did not exist…blog/web: this Unit did not…shop/web: this Unit did not…worker: this Unit did not",
			Then: `same-file units/blog/api.yaml bad; same-file units/blog/web.yaml bad; same-file units/shop/web.yaml bad
				same-file units/worker.yaml bad
				deploy dev --authored=false; live dev/app v1; live dev/shop/api v1; live dev/blog/api v2
				deploy dev --lift-hold; live dev/shop/api v2; status -e dev --exit-code`,
		}, {
			Name:     "the earlier name of a renamed Unit does not come back beside it",
			Given:    "rename dev/app api; var dev/worker input.fromReceipt.unit api; deploy dev",
			Succeeds: "rollback -e dev --to ${good} --reason bad --yes",
			Then:     "deploy dev --authored=false; live dev/app v1; get units -e dev -o name; stdout ¶unit/api¶; omits unit/app",
		}},
	}.Run(t)
}

func TestRollbackOfARemovedUnit(t *testing.T) {
	enginetest.Table{
		Given: "stack dev/orders; stack dev/billing; deploy dev; mark good desired/dev",
		Rows: []enginetest.Row{{
			Name:     "its pending deletion is cancelled",
			Given:    "set dev/orders spec.units [api]; release orders v2; push; apply -e dev --authored --yes",
			Succeeds: "rollback -e dev --to ${good} --stack orders --reason early --yes",
			Then:     "deploy dev --authored=false; stderr CLEAN: 4/4 units…no drivers ran",
		}, {
			Name:     "a destroyed one returns, and stays after the lift",
			Given:    "set dev/orders spec.units [api]; release orders v2; deploy dev; live dev/orders/web none",
			Succeeds: "rollback -e dev --to ${good} --unit orders/web --reason late --yes",
			Then: `deploy dev; stderr RESULT HELD; lift-hold -e dev; deploy dev --authored=false; live dev/orders/api v1
				live dev/orders/web v1 input=v1`,
		}, {
			Name: "history omits the states that one Stack cannot have alone",
			Given: `set dev/orders spec.units [api]; release orders v2; deploy dev; mark alone desired/dev
				unset dev/orders spec.units; unset template spec.unitTemplates.web; release orders v3; deploy dev`,
			Succeeds: "history --complete -e dev --stack orders -o json",
			Prints:   "${alone}",
			Then: `omits ${good}; rollback -e dev --to ${good} --stack orders --stack billing --reason test --dry-run
				stderr billing/web (added)…orders/web (added)`,
		}, {
			Name: "after the other Stack is deleted it returns, also behind a gate",
			Given: `unset template spec.unitTemplates.web; release orders v2; deploy dev; remove dev/billing; push
				delete stack billing -e dev --yes
				deploy dev; history --complete -e dev -o json; stdout ${good}
				rollback -e dev --to ${good} --reason test --dry-run; stderr orders/web (added); gate dev`,
			Succeeds: "rollback -e dev --to ${good} --reason test --yes",
			Says:     "billing/api: this Unit does not return, because its service has been deleted",
			Then: `accept dev; deploy dev --authored=false; live dev/orders/api v1; live dev/orders/web v1 input=v1
				live dev/billing/api none
				merge dev; deploy dev --authored=false; stderr CLEAN: 2/2 units`,
		}},
	}.Run(t)
}

func TestRollbackOfAReplacedUnit(t *testing.T) {
	enginetest.Table{
		// The second release replaces web with job in the template.
		Given: `services; ship; mark good desired/dev; mark good-prod desired/prod; copy template first.yaml
			replace template web job; release orders v2; ship; live prod/orders/web none; live prod/orders/job v2 input=v2`,
		Rows: []enginetest.Row{{
			Name:    "one of two Stacks cannot have the earlier template",
			Given:   "history --complete -e dev -o json; stdout ${good}",
			Refuses: "rollback -e dev --to ${good} --stack orders --reason test --yes",
			Says:    "cannot bring back orders/web: …would also change billing",
			Allows:  "rollback -e dev --to ${good} --stack orders --stack billing --reason test --dry-run",
		}, {
			Name:     "the successor stays until the next release",
			Succeeds: "rollback -e dev --to ${good} --stack orders --stack billing --reason test --converge --yes",
			Says:     "orders/job: this Unit did not exist at …, and stays as it is",
			Then: `live dev/orders/api v1; live dev/orders/web v1 input=v1; live dev/billing/web v1 input=v1; get stacks -e dev
				deploy dev; stderr because the documents would change billing/web; lift-hold -e dev; deploy dev --authored=false
				live dev/orders/job v2 input=v2; live dev/billing/job v1 input=v1; live dev/orders/web v1 input=v1
				deploy dev; live dev/orders/web none; live dev/billing/web none; live dev/orders/job v2 input=v2`,
		}, {
			Name:     "a promoted revert removes the successor",
			Succeeds: "rollback -e prod --to ${good-prod} --reason test --converge --yes",
			Then: `lift-hold -e prod; deploy prod; live prod/orders/web v1 input=v1; live prod/orders/job v2 input=v1
				live prod/billing/job v1 input=v1
				copy first.yaml template; release orders v1; ship; live prod/orders/web v1 input=v1
				live prod/orders/job none; live prod/billing/job none; status -e prod --exit-code`,
		}},
	}.Run(t)
}

func TestRollbackAcrossRenames(t *testing.T) {
	enginetest.Table{
		// One release renames two Units, a Stack and a Unit of the template, and moves cron into the Stack. The next gives a freed name to a new Unit.
		Given: `unit dev/db; unit dev/app db; set dev/app spec.dependsOn [db]; unit dev/cron; manifests dev/config; stack dev/search
			stack dev/other
			set dev/app spec.secretEnv.PASSWORD {fromOutput: {unit: db, name: release}}
			set template spec.unitTemplates.api.spec.terraform.variables.size {fromReceipt: {unit: db, pointer: /outputs/release}}
			set template spec.unitTemplates.web.dependsOn [api]
			set template spec.unitTemplates.cron {apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: {source: {path: modules/cron}}}
			set template spec.unitTemplates.cron.spec.terraform {backend: {path: /state/dev/cron}, variables: {}, observeOutputs: [release]}
			set template spec.parameters [{name: dir, type: string}]; replace template stack parameters.dir
			set dev/search spec {template: service, units: [api, web], parameters: {dir: search}}
			set dev/other spec {template: service, units: [api], parameters: {dir: other}}; deploy dev; mark good desired/dev
			rename dev/db database; replace dev/app db database; replace template db database; rename dev/config settings
			replace template api store; replace template /store /api; replace template storeVersion apiVersion
			set template spec.unitTemplates.store.spec.movedFrom api; set dev/other spec.units [store]
			rename dev/search catalog; unset dev/catalog spec.units; remove dev/cron; set dev/catalog spec.overrides.cron.movedFrom cron
			release db v2; release app v2; release cron v2; release config v2; release search v2; release other v2; deploy dev
			command dev/db; release db v2; deploy dev; live dev/search/api v2 size=v2; live dev/cron v2`,
		Rows: []enginetest.Row{{
			Name: "the present names get the earlier content, and nothing is added or removed",
			Given: `rollback -e dev --to ${good} --reason bad --dry-run; stderr db: this Unit did not exist at …, and stays as it is
				omits (added; omits (removed`,
			Succeeds: "rollback -e dev --to ${good} --reason bad --yes",
			Then: `deploy dev --authored=false; stderr 8/8 units; omits DESTROY; show desired/dev:materialized/settings/release
				stdout v1
				live dev/db v1; live dev/app v1 input=v1; live dev/cron v1; live dev/search/api v1 size=v1; live dev/search/web v1 input=v1
				live dev/other/api v1 size=v1; get all -e dev; stdout catalog/store; omits search; omits BROKEN
				deploy dev; stderr RESULT HELD; deploy dev --lift-hold; live dev/db v2; live dev/search/web v2 input=v2; live dev/cron v2`,
		}, {
			Name:     "the selection takes the present name of a Stack",
			Succeeds: "rollback -e dev --to ${good} --reason bad --stack catalog --yes",
			Then: `deploy dev --authored=false; live dev/search/web v1 input=v1; live dev/cron v1
				live dev/db v2; live dev/app v2 input=v2; live dev/other/api v2 size=v2`,
		}, {
			Name:    "a name that a new Unit has taken does not select the renamed one",
			Refuses: "rollback -e dev --to ${good} --reason bad --unit db --yes",
			Says:    "the Unit db does not exist at",
			Allows:  "rollback -e dev --to ${good} --reason bad --unit database --dry-run",
		}, {
			Name:     "behind a gate, the consumer in another Stack gets a candidate of its own",
			Given:    "gate dev; rollback -e dev --to ${good} --reason bad --unit database; accept dev",
			Succeeds: "converge -e dev --authored=false --yes",
			Says:     "other/store: its new desired state waits for the merge",
			Then:     "merge dev; deploy dev --authored=false; omits DESTROY; live dev/db v1; live dev/other/api v2 size=v1",
		}},
	}.Run(t)
}
