package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRenameThatWaits(t *testing.T) {
	enginetest.Table{
		// prod has yet to take over the Stack orders, the Unit dns, and pool-cache, which a template moves into a Stack.
		Given: `stack dev/orders; stack prod/orders; unit dev/dns; unit prod/dns; unit prod/old; command prod/pool-cache
			set template spec.unitTemplates.api.spec.source.path modules/orders
			set template spec.unitTemplates.web.spec.source.path modules/orders
			set template spec.unitTemplates.api.spec.terraform.backend.path "/state/${{ environment }}/orders/api"
			set template spec.unitTemplates.web.spec.terraform.backend.path "/state/${{ environment }}/orders/web"
			set prod spec.policy.promote proven; ship; rename prod/orders checkout; rename prod/dns zone; remove prod/old prod/pool-cache
			write deployment/stack-templates/cache.yaml {apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: cache}}
			set deployment/stack-templates/cache.yaml spec {interpolate: true, parameters: []}
			set deployment/stack-templates/cache.yaml spec.unitTemplates.cache {apiVersion: unit.gitopsctr.io/v1, kind: Command}
			set deployment/stack-templates/cache.yaml spec.unitTemplates.cache.spec {movedFrom: "${{ stack }}-cache", commands: {apply: "true"}}
			stack prod/pool; set prod/pool spec.template cache; push`,
		Rows: []enginetest.Row{{
			Name:     "only the retired Unit is listed, and deleted",
			Given:    "status -e prod; stdout STAYS old:; omits STAYS…STAYS; deploy prod; stderr STAYS old:; omits STAYS…STAYS",
			Succeeds: "plan -e prod",
			Prints:   "STAYS old:",
			Then: `omits STAYS…STAYS; job environment=prod operation=delete kind=removed; stdout 1 deleted
				live prod/old none; live prod/dns v1; live prod/orders/web v1 input=v1`,
		}, {
			Name:    "the earlier name of a Stack cannot be deleted",
			Refuses: "delete stack orders -e prod --yes",
			Says:    "cannot delete Stack orders: checkout takes over its resources with movedFrom",
			Allows:  "delete unit old -e prod --yes",
		}, {
			Name:    "nor that of a Unit",
			Refuses: "delete unit dns -e prod --yes",
			Says:    "cannot delete Unit dns: zone takes over",
			Allows:  "delete unit old -e prod --yes",
		}, {
			Name:    "nor one that a template names",
			Refuses: "delete unit pool-cache -e prod --dry-run",
			Says:    "pool/cache takes over",
			Allows:  "delete unit old -e prod --dry-run",
		}, {
			Name:   "behind a gate, it waits for its merge",
			Given:  "rename dev/orders checkout; rename dev/dns zone; gate dev; deploy dev; omits STAYS",
			Skips:  "delete removed -e dev --yes",
			Says:   "SKIP every Unit of dev has a document at HEAD, is being renamed",
			Allows: "merge dev; deploy dev; live dev/dns v1",
		}, {
			Name:     "after the move, a new Unit of the earlier name is deleted like any other",
			Given:    "rename dev/dns zone; deploy dev; command dev/dns; deploy dev; remove dev/dns; push; delete removed -e dev --yes",
			Succeeds: "converge -e dev --yes",
			Says:     "CLEAN: 3/3 units, 1 deleted",
			Then:     "live dev/dns v1",
		}},
	}.Run(t)
}

func TestRenameOfAUnit(t *testing.T) {
	enginetest.Table{
		Given: `set dev spec.policy.destroy approve; unit dev/old; unit dev/reader old; command dev/migrate
			set dev/migrate spec {inputs: {ID: {fromReceipt: {unit: old, pointer: /outputs/release}}}, commands: {apply: echo migrated-once, destroy: "false"}}
			deploy dev --authored --partition all`,
		Rows: []enginetest.Row{{
			Name: "its plan covers it, and nothing is destroyed or run again",
			Given: `rename dev/old new; rename dev/migrate schema; var dev/reader input.fromReceipt.unit new
				set dev/schema spec.inputs.ID.fromReceipt.unit new; push
				unchanged plan -e dev --authored --partition all --out ${dir}/plan.json; stdout CHANGED moved from old
				stdout PLANNED: 2 to run without changes, 1 unchanged; omits not authored any more; omits gitopsctr delete
				omits marked for deletion`,
			Succeeds: "converge -e dev --authored --partition all --yes --reviewed ${dir}/plan.json",
			Says:     "CLEAN: 3/3 units… drivers ran for new, reader",
			Then: `omits migrated-once; live dev/old v1; files observed/dev; omits old; omits migrate; get all -e dev
				unset dev/new spec.movedFrom; deploy dev --authored --partition all --verbose; stderr is already resolved
				command dev/migrate; deploy dev --authored --partition all; stderr ¶…CLEAN: 4/4 units… drivers ran for migrate¶`,
		}, {
			Name: "a change in the same commit is deployed, also after a failed run under the old name",
			Given: `set dev/migrate spec.commands.apply exit 1; push; ! converge -e dev --yes
				rename dev/migrate tables; set dev/tables spec.commands.apply echo migrated-once; push`,
			Succeeds: "converge -e dev --authored --partition all --yes",
			Says:     "migrated-once",
			Then:     "files observed/dev; omits migrate",
		}, {
			Name: "a change that was planned under the old name is still covered",
			Given: `set dev/migrate spec.commands.apply echo indexed-once; push
				plan -e dev --authored --partition all --out ${dir}/plan.json
				rename dev/migrate indexes; push`,
			Succeeds: "converge -e dev --authored --partition all --yes --reviewed ${dir}/plan.json",
			Says:     "indexed-once",
		}, {
			Name:     "behind a gate it is proposed and verified",
			Given:    "rename dev/reader newer; gate dev; apply -e dev --authored --partition all; accept dev",
			Succeeds: "converge -e dev --authored=false --yes",
			Says:     "¶…drivers ran for newer¶",
			Then:     "omits DESTROY; live dev/reader v1 input=v1",
		}},
	}.Run(t)
}

func TestMovesOfAStack(t *testing.T) {
	enginetest.Table{
		// The direct Units search-db and search-deploy move into the Stack search, beside the Stack other.
		Given: `unit dev/search-db; command dev/search-deploy; stack dev/other; unset template spec.interpolate
			set dev/search-deploy spec.inputs.ID {fromReceipt: {unit: search-db, pointer: /outputs/release}}
			set dev/search-deploy spec.commands {apply: echo deployed-once, destroy: "false"}
			set template spec.parameters [{name: state, type: string}]; set dev/other spec.parameters.state /state/dev/other
			set template spec.unitTemplates {db: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: {source: {path: modules/search-db}}}}
			set template spec.unitTemplates.db.spec.terraform {backend: {path: {fromParameter: {name: state}}}, variables: {}, observeOutputs: [release]}
			set template spec.unitTemplates.deploy {apiVersion: unit.gitopsctr.io/v1, kind: Command, dependsOn: [db]}
			set template spec.unitTemplates.deploy.spec.inputs.ID {fromReceipt: {unit: db, pointer: /outputs/release}}
			set template spec.unitTemplates.deploy.spec.commands {apply: echo deployed-once, destroy: "false"}; deploy dev
			copy dev/search-deploy direct.yaml; remove dev/search-db dev/search-deploy; stack dev/search
			set dev/search spec.parameters.state /state/dev/search-db
			set dev/search spec.overrides {db: {movedFrom: search-db}, deploy: {movedFrom: search-deploy}}; push
			plan -e dev --out ${dir}/plan.json; stdout CHANGED moved from search-db
			deploy dev --reviewed ${dir}/plan.json; stderr CLEAN: 4/4 units; omits deployed-once; ran dev/search-db; live dev/search-db v1`,
		Rows: []enginetest.Row{{
			Name:    "a rename without movedFrom gets that remedy",
			Given:   "rename dev/search catalog; unset dev/catalog spec.movedFrom; push",
			Refuses: "plan -e dev",
			Says:    "if search/db was renamed, add movedFrom: search to the spec of the Stack catalog",
			Then:    "omits gitopsctr delete",
			Allows:  "set dev/catalog spec.movedFrom search; push; plan -e dev",
		}, {
			Name:     "a renamed Stack takes over all Units, also in a run without documents",
			Given:    "rename dev/search catalog; push; plan -e dev --out ${dir}/plan.json; apply -e dev --authored; get all -e dev",
			Succeeds: "converge -e dev --authored=false --yes --reviewed ${dir}/plan.json",
			Says:     "CLEAN: 4/4 units",
			Then: `omits deployed-once; ran dev/search-db; live dev/search-db v1; get stacks -e dev -o name
				stdout stack/catalog stack/other; omits search
				files observed/dev; omits search`,
		}, {
			Name: "in a template, a local name is the sibling",
			Given: `replace template db: store:; set template spec.unitTemplates.store.spec.movedFrom db
				set template spec.unitTemplates.deploy.dependsOn [store]
				set template spec.unitTemplates.deploy.spec.inputs.ID.fromReceipt.unit store; unset dev/search spec.overrides; push`,
			Succeeds: "converge -e dev --yes",
			Says:     "CLEAN: 4/4 units",
			Then:     "omits DESTROY; omits 1 to create; live dev/search-db v1; live dev/other v1",
		}, {
			Name: "a Unit moves out again",
			Given: `copy direct.yaml deployment/environments/dev/units/deploy.yaml; set dev/deploy metadata.name deploy
				set dev/deploy spec.movedFrom search/deploy
				set dev/deploy spec.inputs.ID.fromReceipt.unit search/db; set dev/search spec.units [db]; unset dev/search spec.overrides
				push`,
			Succeeds: "converge -e dev --yes",
			Says:     "CLEAN: 4/4 units",
			Then:     "omits deployed-once; omits DESTROY; get all -e dev",
		}},
	}.Run(t)
}
