package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestTargetGetsTheTemplateThatItsSourceRuns(t *testing.T) {
	hosttest.Long(t)
	const (
		oldText = "v1 input=v1 size=t1"
		newText = "v1 input=v1 size=t2"
	)
	enginetest.Table{
		Steps: deliverySteps(),
		Given: stacksOnNet + "; deploy dev; deliver",
		Rows: []enginetest.Row{{
			Name:      "an edit waits until the source has deployed it, and does not come with another service",
			Given:     "replace template t1 t2; push",
			LeavesOut: "deliver",
			Says:      "OMITS the template service gets the text that dev runs, not that of deployment/stack-templates/service.yaml",
			Then:      "ran none; deploy dev; deliver --unit net; ran none; status; stdout ¶orders/api: /terraform/variables/size¶",
			Allows:    "deliver; live prod/orders/api " + newText + "; live prod/billing/api " + newText,
		}, {
			Name:      "a new Stack waits for the source, and is then released alone",
			Given:     "both stack mail; release billing v2; push",
			LeavesOut: "deliver",
			Says:      "SKIPS mail/api is not promoted: dev has not deployed mail/api",
			Then:      "ran none; ! promote -e prod --stack mail --plan; stderr mail/api cannot be promoted: dev has not deployed mail/api",
			Allows:    "deploy dev; deliver --stack mail; ran prod/mail/api; live prod/mail/api " + oldText,
		}, {
			Name: "a renamed Stack keeps the files that the source runs, and its script does not run again",
			Given: `set template spec.unitTemplates.job {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}
deploy dev; deliver
set dev/billing spec.overrides.api {source: {path: modules/billing}, terraform: {backend: {path: /state/dev/billing/api}}}
				set prod/billing spec.overrides.api {source: {path: modules/billing}, terraform: {backend: {path: /state/prod/billing/api}}}
				both rename billing invoices; deploy dev; release billing v2; push`,
			Succeeds: "deliver --stack invoices",
			Then: `stderr did not have to run, as the values are the same: invoices/job; stderr ¶…drivers ran for invoices/api¶; live prod/billing/api ` + oldText + `
status -e prod; stdout CLEAN invoices/job; omits ¶billing/; omits ¶… billing/`,
		}, {
			Name: "a Stack that the source has rolled back does not get the new text",
			Given: `release billing v2; deploy dev; mark good desired/dev; replace template t1 t2; deploy dev
				rollback -e dev --to ${good} --stack billing --reason errors --converge --yes`,
			LeavesOut: "deliver",
			Says:      "billing is left out: dev has rolled back billing/api",
			Then:      "live prod/orders/api " + newText + "; live prod/billing/api " + oldText,
			Allows:    "deliver --stack billing; live prod/orders/api " + newText + "; live prod/billing/api v2 input=v1 size=t1",
		}, {
			Name:     "status lists the text for the Stacks that still lack it",
			Given:    "replace template t1 t2; deploy dev; deliver --stack orders",
			Succeeds: "status",
			Prints:   "dev to prod would bring: billing/api: /terraform/variables/size",
			Then:     "omits ¶orders/api:",
		}},
	}.Run(t)
}

// The parameter release of prod's Stack is a promoted value. Its Unit web also waits for api.
func TestStackBehindAGate(t *testing.T) {
	hosttest.Long(t)
	const (
		stack     = " -f deployment/environments/prod/stacks"
		documents = " -f deployment/stack-templates" + stack
		deploy    = "converge -e prod --authored=false --yes"
		promoted  = "promote -e prod" + documents + "; merge prod; " + deploy + "; merge prod; " + deploy
		resolved  = "KEEP gitopsctr/desired/prod is already resolved"
	)
	enginetest.Table{
		Steps: deliverySteps(),
		Given: `both stack shop; set template spec.parameters [{name: release, type: object}]
			set template spec.unitTemplates.web.spec.terraform.variables.size {fromParameter: {name: release}}
			set dev/shop spec.parameters.release {value: r1}; set prod/shop spec.parameters.release {fromPromotion: {}}
			set prod spec.changeGate pullRequest; deploy dev`,
		Rows: []enginetest.Row{{
			Name:   "without a promotion, the Unit with the promoted value waits",
			Skips:  "apply -e prod --source-revision HEAD --dry" + documents,
			Says:   "¶WAIT shop/web: …promotion",
			Allows: "unchanged promote -e prod --dry" + documents + "; stderr DIFF shop/api is added",
		}, {
			Name:     "its last Unit takes the value from the recorded promotion",
			Succeeds: "promote -e prod" + documents,
			Then: `files candidate; stdout promotion.yaml stack-templates/service.yaml stacks/shop.yaml units/shop/api.yaml
				check-proposal prod; stderr the promotion of dev to prod; merge prod
				` + deploy + "; ran prod/shop/api; stderr CANDIDATE; merge prod; " + deploy + "; live prod/shop/web v1 input=v1 size=map[value:r1]",
		}, {
			Name:   "neither the same promotion nor an apply changes it afterwards",
			Given:  promoted,
			Skips:  "promote -e prod --verbose" + documents,
			Says:   resolved,
			Allows: "unchanged apply -e prod --source-revision HEAD --verbose" + documents + "; stderr " + resolved,
		}, {
			Name: "it is promoted without its template, and rolled back as a whole",
			Given: promoted + "; mark good desired/prod; replace dev/shop r1 r2; deploy dev; promote -e prod" + stack +
				"; merge prod; " + deploy + "; live prod/shop/web v1 input=v1 size=map[value:r2]",
			Succeeds: "rollback -e prod --to ${good} --reason fails",
			Then: "merge prod; " + deploy + "; live prod/shop/web v1 input=v1 size=map[value:r1]; status -e prod; stdout ¶HELD shop/web; " +
				deploy + "; ran none",
		}, {
			Name:    "a partition keeps its template, and loses a Stack without a document",
			Given:   "unset prod spec.changeGate; push; promote -e prod --partition team" + documents,
			Refuses: "promote -e prod --partition team" + stack,
			Says:    `the StackTemplate "service" belongs to partition "team" and is not among its documents`,
			Allows: "promote -e prod --partition team -f deployment/stack-templates --yes; show desired/prod:stacks/shop.yaml; " +
				"stdout deletion:…generation: 1",
		}, {
			Name:    "a Stack in desired form is refused",
			Given:   "show desired/dev:stacks/shop.yaml; save desired.yaml; push",
			Refuses: "promote -e prod -f desired.yaml",
			Says:    "desired.yaml: /metadata/uid: a promotion takes authored documents",
			Allows:  "promote -e prod" + documents,
		}},
	}.Run(t)
}
