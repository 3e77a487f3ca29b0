package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestSiblingsWaitTogether(t *testing.T) {
	const (
		shipOrders = "; promote -e prod --service orders --converge --yes"
		// plansBilling leaves the job of billing v2 waiting. The mark planned is its commit.
		plansBilling = "release billing v2; deploy dev; plan-job service=billing"
		laterOrders  = "; release orders v2; deploy dev"
		newRun       = "its plan is outdated…workflow for `prod` with the operation `promote`, `service` set to `billing`…exit 1."
		planAgain    = "plan-job service=billing; deploy-job; prints exit 0."
	)
	enginetest.Table{
		Steps: workflowSteps(),
		Given: sharedDatabase,
		Rows: []enginetest.Row{{
			Name: "the database has only a newer record, and keeps it", Given: plansBilling + laterOrders + shipOrders,
			Succeeds: "deploy-job", Prints: "exit 0.",
			Then: "ran prod/billing; checkout main planned; promote -e prod --service db; prints db already has the newer commit",
		}, {
			Name: "both plans change the database", Given: "release db v2; release orders v2; " + plansBilling + shipOrders,
			Succeeds: "deploy-job", Prints: "exit 0.", Then: "ran prod/billing; live prod/billing v2 input=v2",
		}, {
			Name: "from different commits", Given: "release db v2; " + plansBilling + laterOrders + shipOrders,
			Succeeds: "deploy-job", Prints: "exit 0.", Then: "ran prod/billing; live prod/billing v2 input=v2",
		}, {
			Name:     "the sibling has failed in the database",
			Given:    "release db v2; " + plansBilling + laterOrders + "; break prod/db; ! promote -e prod --service orders --converge --yes; mend prod/db",
			Succeeds: "deploy-job", Prints: "exit 0.", Then: "ran prod/db prod/billing; live prod/orders v1 input=v1",
		}, {
			Name: "a shared Unit still waits for its producer",
			Given: "unit dev/net; unit prod/net; var dev/db input {fromReceipt: {unit: net, pointer: /outputs/release}}\n" +
				"var prod/db input {fromReceipt: {unit: net, pointer: /outputs/release}}; deploy dev; promote -e prod --converge --yes\n" +
				"release net v2; release db v2; " + plansBilling + laterOrders + "; break prod/net; ! promote -e prod --service orders --converge --yes; mend prod/net",
			Succeeds: "deploy-job", Prints: "exit 0.", Then: "ran prod/net prod/db prod/billing",
		}, {
			Name: "a lift has made new values due for another Stack",
			Given: `stack dev/shop; stack prod/shop; set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: db, pointer: /outputs/release}}
				stack dev/cart; stack prod/cart; deploy dev; promote -e prod; deploy prod; release shop v2; deploy dev; promote -e prod; deploy prod
				release db v2; deploy dev; promote -e prod; deploy prod; rollback -e prod --service shop --to previous --reason bad --converge --yes
				release db v3; deploy dev; promote -e prod --service db; deploy prod; release cart v2; deploy dev; plan-job service=cart; lift-hold -e prod`,
			Succeeds: "deploy-job", Prints: "exit 0.", Then: "ran prod/cart/api prod/cart/web; pushed; live prod/shop/api v1 input=v3",
		}, {
			Name:     "a setting",
			Given:    "var prod/billing size 2; push; plan-job from=dev@last" + laterOrders + shipOrders,
			Succeeds: "deploy-job", Prints: "exit 0.", Then: "live prod/billing v1 input=v1 size=2; live prod/orders v2 input=v1",
		}, {
			Name: "a change gate verifies the candidate",
			Given: "set prod spec.changeGate pullRequest; " + plansBilling + laterOrders + "; promote -e prod --service orders; merge prod; deploy prod\n" +
				"promote -e prod --reviewed gitopsctr-promotion.json; checkout candidate",
			Succeeds: "check-candidate --head ${HEAD} --base ${desired/prod}", Then: "checkout main; merge prod; deploy prod; live prod/billing v2 input=v1",
		}, {
			Name: "the sibling has brought a later database", Given: plansBilling + "; release db v2" + laterOrders + shipOrders,
			Skips: "deploy-job", Prints: newRun, Allows: planAgain,
		}, {
			Name: "or a later setting of it", Given: plansBilling + "; var prod/db size 2" + laterOrders + shipOrders,
			Skips: "deploy-job", Prints: newRun, Allows: planAgain,
		}, {
			Name:  "a producer outside the plan has given it other values",
			Given: "set prod spec.policy.serviceUnits {db: [db]}; " + plansBilling + "; release db v2; deploy dev; promote -e prod --service db --converge --yes",
			Skips: "deploy-job", Prints: "another version of billing, or other values for it", Allows: planAgain,
		}, {
			Name: "the source has withdrawn it", Given: plansBilling + "; rollback -e dev --service billing --to previous --reason bad --converge --yes",
			Skips: "deploy-job", Prints: newRun, Allows: "lift-hold -e dev; release billing v3; deploy dev; " + planAgain,
		}, {
			Name: "a planned code covers its Receipt",
			Given: `var prod/billing disk big; set prod spec.policy.destroy approve; push; promote -e prod --converge --yes
				unset prod/billing spec.terraform.variables.disk; release db v2; release orders v2; deploy dev
				promote -e prod --service billing --plan --out plan.json` + shipOrders,
			Blocks: "promote -e prod --reviewed plan.json --converge --yes --approve ${code}", Says: "billing:",
			Allows: "converge -e prod --yes --approve ${code}; live prod/billing v1 input=v2",
		}},
	}.Run(t)
}
