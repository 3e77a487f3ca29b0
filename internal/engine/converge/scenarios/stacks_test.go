package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestStackOfAChain(t *testing.T) {
	enginetest.Table{
		Given: "chain; push",
		Rows: []enginetest.Row{{
			Name: "documents that do not fit are refused together",
			Given: `set dev/alpha spec {template: service, parameters: {wrod: hello, state: /state/dev/alpha/first}, units: [nowhere]}
				push`,
			Refuses: "apply -e dev --authored --dry-run",
			Says:    `alpha.yaml:…: /spec/parameters: has no value for the parameter "word"`,
			Then: `stderr /spec/parameters/wrod: StackTemplate service has no parameter "wrod"
				stderr /spec/units/0: StackTemplate service has no Unit "nowhere"`,
			Allows: "chain-stack alpha; push; apply -e dev --authored --dry-run",
		}, {
			Name: "one run deploys the whole chain, and the next has nothing to do",
			Given: `unchanged plan -e dev -f deployment/stack-templates -f deployment/environments/dev/stacks/alpha.yaml --source-revision HEAD
				stdout alpha/first; stdout alpha/third`,
			Succeeds: "converge -e dev -f deployment/stack-templates -f deployment/environments/dev/stacks/alpha.yaml --source-revision HEAD --yes",
			Then: `ran dev/alpha/first dev/alpha/second dev/alpha/third; live dev/alpha/third v1 size=hello
				get stacks -e dev; stdout alpha; status -e dev; stdout alpha/third
				unchanged deploy dev -f deployment/stack-templates -f deployment/environments/dev/stacks/alpha.yaml --source-revision HEAD
				omits ACTION
				unchanged deploy dev --authored=false; omits ACTION
				deploy dev -f deployment/environments/dev/stacks/beta.yaml --source-revision HEAD; ran dev/beta/first; omits beta/second`,
		}},
	}.Run(t)
}

func TestChangesOfADeployedStack(t *testing.T) {
	enginetest.Table{
		Given: "chain; deploy dev",
		Rows: []enginetest.Row{{
			Name: "a parameter reaches the end of the chain without documents",
			Given: `set dev/alpha spec.parameters.word bye; push
				apply -e dev -f deployment/environments/dev/stacks/alpha.yaml --source-revision HEAD
				show desired/dev:.gitopsctr/transition-blocks.json; stdout alpha/second`,
			Succeeds: "converge -e dev --authored=false --yes",
			Then:     "live dev/alpha/third v1 size=bye; show desired/dev; stdout Advance durable Stack projections in dev",
		}, {
			Name:     "a Stack that is not named follows its template",
			Given:    "release link v2; push",
			Succeeds: "converge -e dev -f deployment/stack-templates -f deployment/environments/dev/stacks/alpha.yaml --source-revision HEAD --yes",
			Says:     "STACKS the template service has a new source commit, which affects 4 Units of alpha, beta: alpha (3), beta (1, not among the documents)",
			Then:     "live dev/alpha/third v2 size=hello; live dev/beta/first v2 size=other",
		}, {
			Name: "a Unit that the Stack no longer selects is destroyed",
			Given: `set dev/alpha spec.units [second, first]; push
				apply -e dev -f deployment/environments/dev/stacks/alpha.yaml --source-revision HEAD --yes
				stderr MARK alpha/third (Terraform): the Stack alpha no longer has it; status -e dev; stdout alpha/third; get units -e dev
				stdout alpha/third`,
			Succeeds: "converge -e dev --authored=false --yes",
			Then:     "ran dev/alpha/third; files desired/dev; omits ¶units/alpha/third; status -e dev; omits alpha/third",
		}, {
			Name:     "a run with documents gives the reason for that teardown",
			Given:    "set dev/alpha spec.units [second, first]; push",
			Succeeds: "converge -e dev --yes",
			Says:     "¶…DESTROY alpha/third (Terraform): the Stack alpha no longer has it¶",
			Then:     "stderr RESULT CLEAN: 3/3 units, 1 deleted",
		}, {
			Name:     "a Stack goes with its Units, the last of the chain first",
			Given:    "delete stack alpha -e dev --yes",
			Succeeds: "converge -e dev --authored=false --yes --verbose",
			Says:     "Finalize deletion of Unit alpha/second…Finalize deletion of Unit alpha/first",
			Then:     "files desired/dev; omits ¶stacks/alpha; status -e dev; stdout CLEAN beta/first; omits CLEAN alpha",
		}, {
			Name:    "the document of a Stack that is being deleted is refused, and the remedy works",
			Given:   "delete stack alpha -e dev --yes",
			Refuses: "converge -e dev --authored --source-revision HEAD --yes",
			Says:    `stacks/alpha.yaml: /metadata/name: Stack "alpha" is being deleted remove its document`,
			Then:    "stderr or finish the deletion with gitopsctr converge --environment dev --authored=false, and then apply it again",
			Allows: `converge --environment dev --authored=false --yes; live dev/alpha/first none; deploy dev
				live dev/alpha/third v1 size=hello`,
		}, {
			Name: "a commit that changes no input changes nothing, even in the directory of the source",
			Given: `write notes.txt goodbye; push; unchanged plan -e dev; stdout DRY gitopsctr/desired/dev would not change
				unchanged deploy dev; write modules/link/notes.txt goodbye; push`,
			Skips:  "converge -e dev --yes",
			Says:   "no drivers ran",
			Allows: "release link v2; deploy dev; live dev/alpha/third v2 size=hello; live dev/beta/first v2 size=other",
		}, {
			Name: "a template that is named moves to the commit with all its Units",
			Given: `write notes.txt goodbye; push; apply -e dev -f deployment/stack-templates --source-revision HEAD --dry-run
				stderr would change`,
			Succeeds: "plan -e dev -f deployment/stack-templates --source-revision HEAD --output json",
			Prints:   "which affects 4 Units of alpha, beta: alpha (3, not among the documents), beta (1, not among the documents)",
			Then:     `stdout "template": "service@`,
		}, {
			Name: "an incomplete Unit of the template is reported at its place",
			Given: `set template spec.unitTemplates.other {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {inputs: {VALUE: new}}}
				push`,
			Refuses: "converge -e dev --yes",
			Says:    `deployment/stack-templates/service.yaml:…: /spec/unitTemplates/other/spec: missing field "commands"`,
			Allows:  `set template spec.unitTemplates.other.spec.commands.apply "true"; deploy dev; stderr APPLY SUCCEEDED: alpha/other`,
		}},
	}.Run(t)
}

func TestTemplateInPartitions(t *testing.T) {
	enginetest.Table{
		Given: "chain; push",
		Rows: []enginetest.Row{{
			Name:    "a template that is given as a file belongs to the partition",
			Given:   "apply -e dev --partition a -f deployment/environments/dev/stacks/alpha.yaml -f deployment/stack-templates --source-revision HEAD",
			Refuses: "apply -e dev --partition b -f deployment/environments/dev/stacks/beta.yaml -f deployment/stack-templates --source-revision HEAD",
			Says:    `belongs to partition "a", not "b"`,
			Allows:  "apply -e dev --partition b -f deployment/environments/dev/stacks/beta.yaml --source-revision HEAD",
		}, {
			Name:     "one that the Stacks bring along belongs to none",
			Succeeds: "apply -e dev --partition a --authored",
			Then: `show desired/dev:stack-templates/service.yaml; omits labels; show desired/dev:stacks/alpha.yaml
				stdout gitopsctr.io/partition: a`,
		}},
	}.Run(t)
}

func TestStacksBehindAGate(t *testing.T) {
	enginetest.Table{
		Given: "chain; gate dev; deploy dev; stderr CANDIDATE gitopsctr/candidates/dev/…no drivers ran",
		Rows: []enginetest.Row{{
			Name: "the first proposal has the Units that need no evidence, and its sources are pinned",
			Given: `files candidate
				stdout stack-templates/service.yaml stacks/alpha.yaml stacks/beta.yaml units/alpha/first.yaml units/beta/first.yaml
				omits ¶units/alpha/second; branches; stdout ¶gitopsctr/owners/gitopsctr%2Fcandidates%2Fdev%2F…/stack-templates/dev/service
				stdout ¶gitopsctr/pins/stack-templates/dev/service/…/stacks/alpha/; checkout candidate`,
			Succeeds: "check-candidate --head ${HEAD} --base ${desired/dev}",
			Says:     "is what … authors for dev",
		}, {
			Name:     "each further level is proposed once its evidence exists",
			Given:    "merge dev",
			Succeeds: "converge -e dev --authored=false --yes",
			Says:     "CANDIDATE gitopsctr/candidates/dev/… is at …: Pass new values between Units in dev",
			Then: `ran dev/alpha/first dev/beta/first; accept dev; stderr is the progress of its Stacks; deploy dev --authored=false
				ran dev/alpha/second
				merge dev; deploy dev --authored=false; live dev/alpha/third v1 size=hello; unchanged deploy dev --authored=false; ran none`,
		}, {
			Name:    "a Unit that was edited after the proposal",
			Given:   "mark proposed candidate; checkout edited candidate; var units/alpha/first.yaml size evil; amend",
			Refuses: "check-candidate --head ${HEAD} --base ${desired/dev}",
			Says:    "stacks/alpha.yaml: /spec/activeProjection/units/first: binds another version of units/alpha/first.yaml",
			Allows:  "checkout main; accept dev",
		}, {
			Name: "a closed proposal leaves no pins",
			Given: `merge dev; deploy dev --authored=false; merge dev; deploy dev --authored=false; merge dev
				deploy dev --authored=false
				set dev/alpha spec.parameters.word bye; push; apply -e dev --authored; branches
				stdout ¶gitopsctr/owners/gitopsctr%2Fcandidates
				branch candidate`,
			Succeeds: "converge -e dev --authored=false --yes",
			Then:     "branches; omits ¶gitopsctr/owners/gitopsctr%2Fcandidates",
		}},
	}.Run(t)
}

func TestPinsOfStacks(t *testing.T) {
	enginetest.Table{
		Given: "chain; remove dev/beta; deploy dev; mark first HEAD",
		Rows: []enginetest.Row{{
			Name:     "another commit of the template replaces the pins, and a new Stack gets its own",
			Given:    "release link v2; chain-stack beta; set dev/beta spec.units [first]; push",
			Succeeds: "converge -e dev -f deployment/stack-templates -f deployment/environments/dev/stacks --source-revision HEAD --yes",
			Then: `branches; omits ${first}; stdout ¶gitopsctr/pins/stack-templates/dev/service/${uid dev/service}/${HEAD}¶
				stdout ¶gitopsctr/pins/stack-templates/dev/service/${uid dev/service}/stacks/alpha/${uid dev/alpha}/${HEAD}¶
				stdout ¶gitopsctr/pins/stack-templates/dev/service/${uid dev/service}/stacks/beta/${uid dev/beta}/${HEAD}¶
				stdout ¶gitopsctr/owners/gitopsctr%2Fdesired%2Fdev/${desired/dev}/stack-templates/dev/service/…/stacks/beta/${uid dev/beta}/${HEAD}¶
				omits /owners/…/owners/…/owners/…/owners/; omits /pins/…/pins/…/pins/…/pins/`,
		}, {
			Name:     "all pins go with the Stacks and the template, and the lock stays",
			Given:    "delete stack alpha -e dev --yes; delete stacktemplate service -e dev --yes",
			Succeeds: "converge -e dev --authored=false --yes",
			Then: `files desired/dev; omits ¶stack-templates/; branches; omits /pins/; omits /owners/
				stdout ¶gitopsctr/locks/gitopsctr%2Fdesired%2Fdev¶`,
		}},
	}.Run(t)
}

func TestStacksOfOneTemplateAreIndependent(t *testing.T) {
	enginetest.Table{
		// web has its own directory, and reads api.
		Given: `set dev spec.policy.equalInputs carry; stack dev/orders; stack dev/billing; stack prod/orders; stack prod/billing
			unset prod spec.promotion
			copy modules/orders/main.tf modules/orders-web/main.tf; copy modules/orders/main.tf modules/billing-web/main.tf
			release orders-web v1; release billing-web v1; set template spec.unitTemplates.web.spec.source.path "modules/${{ stack }}-web"
			set template spec.parameters [{name: replicas, type: integer, default: 1}]; set prod/orders spec.parameters.replicas 3
			set template spec.unitTemplates.web.spec.terraform.variables.size "${{ parameters.replicas }}"; deploy dev
			mark good desired/dev`,
		Rows: []enginetest.Row{{
			Name: "a changed file runs one Unit, also if a run without documents completes the change",
			Given: `release orders-web v2; deploy dev; ran dev/orders/web; write modules/billing/notes.tf # a comment; push
				apply -e dev --authored --yes`,
			Succeeds: "converge -e dev --authored=false --yes",
			Then:     "ran dev/billing/api",
		}, {
			Name:     "the plan of an edited template names the Stacks that it affects in each environment",
			Given:    "deploy prod; set template spec.parameters [{name: replicas, type: integer, default: 2}]; push",
			Succeeds: "plan -e prod",
			Prints:   "¶…the template service changes, which affects 1 Unit of billing: billing (1)¶",
			Then: `plan -e dev
				stdout ¶…the template service changes, which affects 2 Units of billing, orders: billing (1), orders (1)¶
				deploy dev; ran dev/billing/web dev/orders/web`,
		}, {
			Name:     "a rollback restores one Stack although the template has changed, until documents end it",
			Given:    "set template spec.parameters [{name: replicas, type: integer, default: 2}]; deploy dev",
			Succeeds: "rollback -e dev --to ${good} --reason bad --stack orders",
			Then: `deploy dev --authored=false; ran dev/orders/web; live dev/orders/web v1 input=v1 size=1
				release billing-web v2; deploy dev; stderr RESULT HELD: orders left out; ran dev/billing/web
				live dev/billing/web v2 input=v1 size=2
				lift-hold -e dev; unchanged deploy dev --authored=false; deploy dev; ran dev/orders/web
				live dev/orders/web v1 input=v1 size=2`,
		}, {
			Name:     "one Unit goes back without the rest of its Stack",
			Given:    "set template spec.parameters [{name: replicas, type: integer, default: 2}]; release billing-web v2; deploy dev",
			Succeeds: "rollback -e dev --to ${good} --reason bad --unit billing/web",
			Then: `show desired/dev; stdout ¶Materialized-Units: billing/web¶; deploy dev --authored=false; ran dev/billing/web
				live dev/billing/web v1 input=v1 size=1`,
		}, {
			Name:     "a Stack whose document and files are gone stays as it is, and stops no other",
			Given:    "remove modules/billing modules/billing-web dev/billing prod/billing; release orders v2; push",
			Succeeds: "converge -e dev --yes",
			Then: `ran dev/orders/api dev/orders/web; set template spec.parameters [{name: replicas, type: integer, default: 4}]
				deploy dev; ran dev/orders/web
				delete removed -e dev --yes; deploy dev; stderr 2 deleted; ran dev/billing/web dev/billing/api`,
		}, {
			Name:     "a template that is given as a file moves all its Units, including those that wait",
			Given:    "write README unrelated; push; apply -e dev -f deployment/stack-templates/service.yaml --source-revision HEAD --yes",
			Succeeds: "converge -e dev --authored=false --yes",
			Then:     "ran dev/billing/api dev/orders/api dev/billing/web dev/orders/web",
		}, {
			Name: "in a promoted environment, a plan names the Units that an edited template will change",
			Given: `set prod spec {promotion: {allowedSources: [dev]}, policy: {changesBy: promotion}}; ship; plan -e prod --verbose
				stdout nothing to do
				set template spec.parameters [{name: replicas, type: integer, default: 2}]; push`,
			Succeeds: "plan -e prod --exit-code --output json",
			Prints:   `"nextPromotion": [ { "unit": "billing/web"`,
			Then:     `omits "nextPromotion"…"unit": "orders/; ship; ran prod/billing/web; plan -e prod --verbose; stdout nothing to do`,
		}},
	}.Run(t)
}

func TestRenameInATemplateIsPromoted(t *testing.T) {
	enginetest.Table{
		Given: `set prod spec.policy.changesBy promotion; stack dev/orders; stack prod/orders
			set template spec.unitTemplates {app: {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: echo ran-once}}}}
			set prod/orders spec.overrides {app: {inputs: {TIER: gold}}}; ship; stderr ran-once`,
		Rows: []enginetest.Row{{
			Name: "no environment runs the command again",
			Given: `replace template app: api:; set template spec.unitTemplates.api.spec.movedFrom app; replace prod/orders app: api:
				deploy dev; omits ran-once
				promote -e prod --yes`,
			Succeeds: "converge -e prod --yes",
			Then:     "omits ran-once; status -e prod; stdout orders/api; omits orders/app; omits READY; omits WAIT",
		}},
	}.Run(t)
}

func TestUnitReturnsToItsStack(t *testing.T) {
	enginetest.Table{
		Given: `chain; remove dev/beta; copy dev/alpha deployment/environments/prod/stacks/alpha.yaml
			set prod spec.policy.promote proven
			set template spec.interpolate true; set prod/alpha spec.parameters.state /state/prod/alpha/first
			replace template /state/dev/alpha/second "/state/${{ environment }}/alpha/second"
			replace template /state/dev/alpha/third "/state/${{ environment }}/alpha/third"; copy template whole.yaml; ship
			mark good desired/dev`,
		Rows: []enginetest.Row{{
			Name: "from the middle of the chain, in one run, also by a promotion",
			Given: `unset template spec.unitTemplates.second; set template spec.unitTemplates.third.dependsOn [first]
				set template spec.unitTemplates.third.spec.terraform.variables.size.fromReceipt.unit first
				set template spec.unitTemplates.third.spec.terraform.variables.input old
				ship; live dev/alpha/second none; live prod/alpha/second none; copy whole.yaml template; push`,
			Succeeds: "converge -e dev --yes",
			Says:     "CLEAN: 3/3 units",
			Then: `live dev/alpha/second v1 size=hello; live dev/alpha/third v1 size=hello; show good:units/alpha/second.yaml
				omits ${uid dev/alpha/second}
				show good:units/alpha/first.yaml; stdout ${uid dev/alpha/first}; show good:units/alpha/third.yaml
				stdout ${uid dev/alpha/third}
				ship; stderr CLEAN: 3/3 units; live prod/alpha/second v1 size=hello; live prod/alpha/third v1 size=hello
				release link broken; deploy dev; rollback -e dev --to ${good} --reason bad --yes; deploy dev --authored=false
				live dev/alpha/third v1 size=hello`,
		}, {
			Name: "while its teardown waits for an approval, it is destroyed and created again",
			Given: `unset template spec.unitTemplates.third; push; ! converge -e dev --yes --fail-on-destroy; copy whole.yaml template
				push`,
			Refuses: "apply -e dev --authored",
			Says:    `Unit "alpha/third" is being deleted`,
			Then: `! converge -e dev --yes --fail-on-destroy; stderr set to alpha/third:
				stderr DESTROY alpha/third …: marked for deletion, then recreated`,
			Allows: `deploy dev --authored=false; stderr DESTROY SUCCEEDED: alpha/third…CLEAN: 3/3 units
				live dev/alpha/third v1 size=hello`,
		}, {
			Name: "a cancelled deletion keeps it",
			Given: `unset template spec.unitTemplates.third; push; ! converge -e dev --yes --fail-on-destroy; copy whole.yaml template
				push
				delete unit alpha/third -e dev --cancel --yes`,
			Succeeds: "converge -e dev --yes --fail-on-destroy",
			Says:     "CLEAN: 3/3 units",
			Then:     "show good:units/alpha/third.yaml; stdout ${uid dev/alpha/third}",
		}, {
			Name: "a second time, through a change gate",
			Given: `unset template spec.unitTemplates.third; deploy dev; copy whole.yaml template; deploy dev
				unset template spec.unitTemplates.third; deploy dev; live dev/alpha/third none; copy whole.yaml template; gate dev
				apply -e dev --authored; accept dev`,
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/alpha/third v1 size=hello; get all -e dev",
		}},
	}.Run(t)
}

func TestTemplateAndImageArePromoted(t *testing.T) {
	enginetest.Table{
		Steps: sharedSteps,
		// staging and prod take the template from their source, and import the image of dev.
		Given: `environment staging; set staging spec.promotion.allowedSources [dev]; set prod spec.promotion.allowedSources [staging]
			image dev/img; remove dev/img; stack dev/shop; unset template spec.unitTemplates.web; unset template spec.interpolate
			set template spec.parameters [{name: state, type: string}]; set dev/shop spec.parameters.state /state/dev/shop/api
			set template spec.unitTemplates.api.spec.source.path modules/shop
			set template spec.unitTemplates.api.spec.terraform.backend.path {fromParameter: {name: state}}
			set template spec.unitTemplates.api.spec.terraform.variables.image.fromArtifact {unit: img, name: containers, pointer: /images/main/uri}
			set template spec.unitTemplates.api.spec.terraform.variables.image.fromArtifact.apiVersion artifact.gitopsctr.io/v1
			set template spec.unitTemplates.api.spec.terraform.variables.image.fromArtifact.kind ContainerImages
			set template spec.unitTemplates.img {apiVersion: unit.gitopsctr.io/v1, kind: OciImages, spec: {source: {path: modules/img}}}
			set template spec.unitTemplates.img.spec.build {dockerfile: modules/img/Dockerfile, platform: linux/amd64}
			set template spec.unitTemplates.img.spec.publish.targets.main {type: registry, repository: registry.invalid/img}
			importer staging; importer prod; validate; omits artifactImports; deploy dev; status; stdout ¶shop: new Stack¶`,
		Rows: []enginetest.Row{{
			Name: "only a promotion takes such a template, and the error is not repeated",
			Given: `copy template deployment/stack-templates/worker.yaml
				set deployment/stack-templates/worker.yaml metadata.name worker; push`,
			Refuses: "apply -e staging -f deployment/environments/staging/stack-templates -f deployment/stack-templates/worker.yaml --source-revision HEAD",
			Says:    "service.yaml:…: /spec/source/fromPromotion: a template is taken from a promotion only by promote",
			Then:    "omits only by promote…only by promote",
			Allows:  "promote -e staging --authored",
		}, {
			Name: "no later environment builds, and each records where the image was made",
			Given: `promote -e staging --authored; deploy staging --authored=false; ran staging/shop/api
				live staging/shop/api v1 image=v1
				show desired/staging:stack-templates/service.yaml
				stdout environment: dev desiredRef: gitopsctr/desired/dev desiredRevision: …${desired/dev}
				show desired/staging:stacks/shop.yaml
				stdout img/containers: sourceStack: shop sourceStackUid: ${uid dev/shop} sourceUnit: img
				stdout sourceUnitUid: ${uid dev/shop/img} sourceDesiredRevision: …${desired/dev}
				set template spec.unitTemplates.api.spec.terraform.variables.size 2; deploy staging --authored; ran none
				promote -e prod --authored`,
			Succeeds: "converge -e prod --authored=false --yes",
			Then: `ran prod/shop/api; live prod/shop/api v1 image=v1; deploy prod --authored=false; ran none; status -e prod
				stdout CLEAN shop/api
				show desired/prod:stack-templates/service.yaml; stdout environment: staging desiredRef: gitopsctr/desired/staging
				show desired/prod:stacks/shop.yaml; stdout img/containers: sourceStack: shop sourceStackUid: ${uid dev/shop} sourceUnit: img
				stdout sourceUnitUid: ${uid dev/shop/img} sourceDesiredRevision: …${desired/dev}`,
		}, {
			Name: "status follows a new image and template through the environments",
			Given: `promote -e staging --authored --converge --yes; promote -e prod --authored --converge --yes
				set template spec.unitTemplates.api.spec.terraform.variables.size 2; release shop v2; push
				status; stdout ¶shop/api v1@… UNDEPLOYED v1@… v1@; stdout ¶shop/img v1@… - -¶; release img v2; deploy dev`,
			Succeeds: "status",
			Prints:   "Promoting dev to staging would bring: shop/api: /terraform/variables/",
			Then: `stdout shop/api: /terraform/variables/image v1@… -> v2@; stdout shop/api: /terraform/variables/size
				stdout shop/api: source; omits to prod
				promote -e staging --authored; status
				stdout Promoting staging to prod, once staging has deployed shop/api, would bring: shop/api:; omits to staging`,
		}, {
			Name: "validate reports an import that no Unit reads",
			Given: `copy template deployment/environments/prod/stack-templates/service.yaml
				unset deployment/environments/prod/stack-templates/service.yaml spec.unitTemplates.api.spec.terraform.variables.image`,
			Succeeds: "validate",
			Says:     "prod/stacks/shop.yaml:…: /spec/artifactImports/0: no Unit of the Stack reads this artifact",
		}, {
			Name:    "the source has no such Stack",
			Given:   "set deployment/environments/staging/stack-templates/service.yaml spec.source.fromPromotion.stack other; push",
			Refuses: "promote -e staging --authored",
			Says:    `/spec/source/fromPromotion/stack: the promoted state of environment dev has no Stack "other"`,
			Allows:  "importer staging; push; promote -e staging --authored",
		}},
	}.Run(t)
}
