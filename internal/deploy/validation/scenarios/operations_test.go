package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestOperationsReportTheFindingsOfValidate(t *testing.T) {
	const (
		applyProd = "apply -e prod --authored"
		typed     = `replace modules/app/main.tf "input" "other"; write modules/app/input.tf variable "input" { type = string }` + "\n"
	)
	enginetest.Table{
		Given: "unit dev/app; unit prod/app; var dev/app input NUMBER; var prod/app input NUMBER; replace dev/app NUMBER 017\n" +
			"replace prod/app NUMBER 1.30; deploy dev; promote -e prod --authored",
		Rows: []enginetest.Row{{
			Name:     "a bare converge applies HEAD, so it warns about files that are only desired in dev",
			Given:    applyProd + "; omits has not run; release app v2; push; apply -e dev --authored",
			Succeeds: applyProd + " --dry",
			Says:     "these documents give this Unit files that dev has not run…deploy them to dev first",
			Then:     "deploy dev; " + applyProd + " --dry; omits has not run",
		}, {
			Name:    "where the module declares a string, a desired number stays and a new one is refused",
			Given:   typed + "deploy dev; replace dev/app 017 012345670123; replace prod/app 1.30 2.0; push",
			Refuses: "converge -e dev --yes",
			Says:    "app.yaml:…: /spec/terraform/variables/input: modules/app declares a string…write '012345670123'",
			Then:    "unchanged ! plan -e dev; stderr modules/app declares a string; unchanged ! promote -e prod --authored; stderr write '2.0'",
			Allows:  `replace dev/app 012345670123 "012345670123"; deploy dev; live dev/app v1 input=012345670123`,
		}, {
			Name:    "a gate outside spec stops everything that publishes, and nothing that only reads",
			Given:   "set dev changeGate pullRequest; push",
			Refuses: "converge -e dev --yes",
			Says:    "changeGate is outside spec",
			Then: `! validate; stderr environment.yaml:…:1: /changeGate: changeGate is outside spec
				unchanged ! plan -e dev; stderr changeGate is outside spec`,
			Allows: "unchanged status -e dev",
		}, {
			Name:    "a no-break space is named when it turns a field into an unknown one",
			Given:   "replace prod/app observeOutputs \u00a0observeOutputs",
			Refuses: "apply -e prod -f deployment/environments/prod/units/app.yaml --dry",
			Says:    "app.yaml:…:5: has a no-break space",
			Allows:  "checkout main; apply -e prod -f deployment/environments/prod/units/app.yaml --dry",
		}},
	}.Run(t)
}
