package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestListedStacks(t *testing.T) {
	const (
		converge  = "converge -e dev --yes"
		partition = converge + " --authored --partition all"
		templates = "deployment/stack-templates/"
		stacks    = "deployment/environments/dev/stacks"
		// atBilling is the position of that name in the Environment of dev.
		atBilling = "dev/environment.yaml:7:7: "

		prodMail = "deployment/environments/prod/stacks/mail.yaml"
	)
	enginetest.Table{
		Worktree: true,
		Steps: map[string]enginetest.Step{
			"service": enginetest.Macro("stack dev/$1; remove dev/$1; copy template " + templates + "$1.yaml; set " + templates + "$1.yaml metadata.name $1"),
			"document": enginetest.Macro("write " + stacks + "/$1.yaml " +
				"{apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: $1}, spec: {template: $1}}"),
		},
		Given: `service orders; service billing; service mail; set prod spec.policy.promote proven; set prod spec.stacks [orders, billing]
			write dev apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec:\n  stacks:\n    - orders\n    - billing\n
			deploy dev --authored --partition all; promote -e prod --converge --yes`,
		Rows: []enginetest.Row{{
			Name:     "another name deploys only that Stack",
			Given:    "mark before desired/dev; set dev spec.stacks [orders, billing, mail]; push",
			Succeeds: converge,
			Then: `ran dev/mail/api dev/mail/web; promote -e prod --converge --yes; ran none; live prod/mail/api none
				! promote -e prod --service mail --yes; stderr add mail to spec.stacks in deployment/environments/prod/environment.yaml:`,
		}, {
			Name:  "a move to a document and back changes nothing",
			Given: "document billing; set dev spec.stacks [orders]; push",
			Skips: converge,
			Says:  "dev",
			Allows: `document orders; unset dev spec.stacks; deploy dev; ran none; remove dev/orders dev/billing
				set dev spec.stacks [billing, orders]; deploy dev; ran none; promote -e prod --converge --yes; ran none`,
		}, {
			Name:     "a release and a rollback",
			Given:    "release orders v2; release billing v2; deploy dev",
			Succeeds: "promote -e prod --service orders --converge --yes",
			Then: `live prod/orders/api v2; live prod/billing/api v1
				rollback -e prod --service orders --to previous --reason slow --converge --yes; live prod/orders/api v1`,
		}, {
			Name:     "a removed name leaves its partition",
			Given:    "set dev spec.stacks [orders]; push",
			Succeeds: partition,
			Then:     "live dev/billing/api none; live dev/orders/api v1; live prod/billing/api v1",
		}, {
			Name:      "without a partition, a removed name destroys nothing",
			Given:     "set prod spec.stacks [orders]; push",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "prod",
			Then:      "live prod/billing/api v1; status -e prod; prints delete stack --environment prod --name billing",
			Allows:    "delete stack billing -e prod --yes; omits still defines; converge -e prod --yes; live prod/billing/api none",
		}, {
			Name: "the removal of the last name, whose Units have no source",
			Given: `environment qa; write ` + templates + `note.yaml {apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: note}}
				set ` + templates + `note.yaml spec.unitTemplates.say {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}
				set qa spec.stacks [note]; deploy qa; unset qa spec.stacks; unit qa/db; deploy qa`,
			Succeeds: "status -e qa",
			Then:     "prints delete stack --environment qa --name note",
		}, {
			Name:     "the directory of Stacks selects the listed ones",
			Given:    "release orders v2; push",
			Succeeds: converge + " --partition all --file " + stacks + " --file " + templates,
			Then:     "live dev/orders/api v2; live dev/billing/api v1",
		}, {
			Name:    "a name without a template",
			Given:   "remove " + templates + "billing.yaml; push",
			Refuses: partition,
			Says:    atBilling + `/spec/stacks: the StackTemplate "billing" is not in deployment/stack-templates`,
			Then:    "! " + converge + "; ! promote -e prod --yes; ! validate; stderr " + atBilling + "; ! validate deployment/environments/dev/environment.yaml",
			Allows:  "set dev spec.stacks [orders]; deploy dev; live dev/billing/api v1",
		}, {
			Name:    "a name that also has a document",
			Given:   "document billing; push",
			Refuses: converge,
			Says:    atBilling + `/spec/stacks: the Stack "billing" also has the document ` + stacks + "/billing.yaml",
			Then:    "! validate; stderr " + atBilling,
			Allows:  "set dev spec.stacks [orders]; deploy dev",
		}, {
			Name:    "an invalid Environment in the commit is no empty list",
			Given:   "tag valid; replace dev stacks: stakcs:; push; replace dev stakcs: stacks:",
			Refuses: partition + " --source-revision HEAD",
			Says:    "dev/environment.yaml:…stakcs",
			Allows:  "push; " + partition + "; live dev/billing/api v1",
		}, {
			Name:    "a missing value is reported at the name",
			Given:   "set " + templates + "billing.yaml spec.parameters [{name: zone, type: string}]; push",
			Refuses: converge,
			Says:    atBilling + `/spec/parameters: has no value for the parameter "zone"`,
			Then:    "omits " + stacks,
			Allows:  "set dev spec.parameters.zone north; deploy dev",
		}, {
			Name:     "validate prints the Units",
			Succeeds: "validate --verbose deployment/environments/dev/environment.yaml",
			Then:     "stdout # orders/api; stdout /state/dev/billing/web; omits mail",
		}, {
			Name:     "a deletion names the line",
			Succeeds: "delete stack billing -e dev --yes",
			Says:     "dev/environment.yaml:7…still defines…remove…billing…from…spec.stacks",
		}, {
			Name:     "create stack moves the name out of the list",
			Given:    "create stack billing -e dev --template billing --dry-run; cat dev; stdout - billing",
			Succeeds: "create stack billing -e dev --template billing",
			Then:     "cat dev; stdout - orders; omits billing; validate; deploy dev; ran none",
		}, {
			Name:     "behind a change gate",
			Given:    "gate dev; set dev spec.stacks [orders, billing, mail]; push",
			Succeeds: "apply -e dev --authored --partition all",
			Then:     "accept dev; files desired/dev; stdout stacks/mail.yaml",
		}, {
			Name: "a hotfix",
			Given: `set ` + templates + `billing.yaml spec.unitTemplates.web.spec.source.path modules/mail; ship
				tag running; release orders v2; set dev spec.stacks [orders, billing, mail]; deploy dev
				checkout fix running; release billing fixed; finish; ! promote -e prod --hotfix fix --converge --yes`,
			Succeeds: "promote -e prod --hotfix fix --converge --yes --approve ${code}",
			Then:     "live prod/billing/api fixed; live prod/orders/api v1",
		}, {
			Name: "a hotfix edits the document that the Stack had before it was listed",
			Given: `write ` + prodMail + ` {apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: mail}, spec: {template: mail}}
				ship; tag running; remove ` + prodMail + `; set prod spec.stacks [orders, billing, mail]; ship
				checkout fix running; set ` + prodMail + ` spec.overrides.api.terraform.variables.size 9; finish`,
			Succeeds: "promote -e prod --hotfix fix --converge --yes",
			Then:     "live prod/mail/api v1 size=9",
		}},
	}.Run(t)
}
