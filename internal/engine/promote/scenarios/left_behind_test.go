package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// leftBehindSteps replace the output "release" of network by "size", which is always "big".
func leftBehindSteps() map[string]enginetest.Step {
	steps := adviceSteps()
	steps["read"] = enginetest.Macro("both set $1 spec.terraform.variables.input.fromReceipt.pointer /outputs/size")
	steps["edit"] = enginetest.Macro(`both set network spec.terraform.variables.size big; both set network spec.terraform.observeOutputs [size]
		read orders; read billing`)
	steps["swap"] = enginetest.Macro("edit; work")
	return steps
}

const (
	keepsLastValue = "billing keeps the last value of release, which network no longer has"
	updateBilling  = "promote --environment prod --unit billing --converge"
	// leftBehind asserts the state after the release of orders, and that the advice brings billing up to date.
	leftBehind = `live prod/orders v2 input=big; live prod/billing v1 input=v1; converge -e prod --yes; ran none
		follow to bring it up to date; live prod/billing unfinished input=big; converge -e prod --yes; omits no longer`
)

func TestConsumerThatStaysBehind(t *testing.T) {
	enginetest.Table{
		Steps: leftBehindSteps(),
		Given: neighbours,
		Rows: []enginetest.Row{{
			Name:     "of an undeclared producer",
			Given:    "start; swap",
			Succeeds: ship + "--service orders",
			Then:     "prints " + keepsLastValue + "; omits known after apply; " + leftBehind,
		}, {
			Name:     "behind a producer that is a consumer too",
			Given:    "both unit base; both unit network base; start; swap",
			Succeeds: ship + "--service orders",
			Then:     leftBehind,
		}, {
			Name:     "of a declared producer, with a reviewed plan",
			Given:    "set prod spec.policy.serviceUnits {network: [network]}; set prod spec.policy.reviewedPlan require; start; swap",
			Succeeds: "promote -e prod --unit network,orders --plan --out plan.json",
			Then: "prints " + keepsLastValue + "; prints " + updateBilling + "; omits known after apply; " +
				"promote -e prod --reviewed plan.json; converge -e prod --yes; " + leftBehind,
		}, {
			Name:     "a dry run, a page and status advise a promotion",
			Given:    "start; swap",
			Succeeds: "promote -e prod --service orders --dry-run",
			Then: "prints " + updateBilling + "; page operation=promote to-environment=prod units=orders plan=true; " +
				"prints `billing` keeps the last value of `release`; prints network is promoted too; ship --service orders; status -e prod; " +
				"prints NEXT gitopsctr promote -e prod --from-environment dev --converge",
		}, {
			Name: "it takes the values that remain",
			Given: `both set network spec.terraform.observeOutputs [release, size]; both set network spec.terraform.variables.size small
				both set billing spec.terraform.variables.size {fromReceipt: {unit: network, pointer: /outputs/size}}
				set prod spec.policy.reviewedPlan require; start; swap`,
			Succeeds: ship + "--service orders",
			Then:     "live prod/billing v1 input=v1 size=big; converge -e prod --yes; ran none; prints " + keepsLastValue,
		}, {
			Name: "in a Stack",
			Given: `both stack shop
				set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: network, pointer: /outputs/release}}
				both unit base; both unit network base; start
				set template spec.unitTemplates.api.spec.terraform.variables.input.fromReceipt.pointer /outputs/size; swap`,
			Succeeds: ship + "--unit orders",
			Then: `live prod/orders v2 input=big; live prod/shop/api v1 input=v1; converge -e prod --yes; prints --unit shop/api --converge
				ship --unit shop/api; live prod/shop/api v1 input=big`,
		}, {
			Name: "it reads a removed image",
			Given: `both image base orders; both image base billing; deploy dev; promote -e prod; deploy prod
				both set base spec.publish.targets {next: {type: registry, repository: registry.invalid/base}}; release base v2
				both set orders spec.terraform.variables.image.fromArtifact.pointer /images/next/uri
				both set billing spec.terraform.variables.image.fromArtifact.pointer /images/next/uri; work`,
			Succeeds: "promote -e prod --service orders",
			Then: `prints billing keeps the last value of images.main.uri, which base no longer has; omits billing is deployed too
				deploy prod; live prod/orders v2 image=v2 input=v1; live prod/billing v1 image=v1 input=v1`,
		}, {
			Name:     "it waits if it has no last value",
			Given:    "deploy dev; promote -e prod --service billing; swap",
			Succeeds: ship + "--service orders",
			Then: `live prod/orders v2 input=big; live prod/billing none; prints output was removed; omits known after apply of
				ship --service billing; live prod/billing unfinished input=big`,
		}, {
			Name:     "the producer is rolled back to the state in which it stayed behind",
			Given:    "start; swap; ship --service orders; mark behind desired/prod; release network v3; deploy dev; ship --service network",
			Succeeds: "rollback -e prod --unit network --to ${behind} --reason slow --converge --yes",
			Then:     "live prod/network v1 size=big; live prod/billing v1 input=v1; converge -e prod --yes",
		}, {
			Name:     "the producer is rolled back to a release without the output of a newer consumer",
			Given:    "start; mark old desired/prod; swap; both unit cron network; read cron; deploy dev; ship",
			Succeeds: "rollback -e prod --unit network --to ${old} --reason slow --converge --yes",
			Then: `live prod/orders v1 input=v1; live prod/cron v1 input=big; converge -e prod --yes
				lift-hold -e prod; converge -e prod --yes; prints promote --environment prod --unit network --converge
				ship --unit network; converge -e prod --yes; omits cron keeps`,
		}, {
			Name:     "without promotion",
			Given:    "set dev spec.policy.serviceUnits {network: [network]}; start; edit; push",
			Succeeds: "converge -e dev --service network --yes",
			Says:     keepsLastValue + "…gitopsctr converge --environment dev --unit billing",
			Then:     "converge --environment dev --unit billing --yes; live dev/billing v1 input=big",
		}, {
			Name:    "a document of the request must still be right",
			Given:   "start; both set network spec.terraform.observeOutputs [size]; push",
			Refuses: "converge -e dev --yes",
			Says:    "fromReceipt network /outputs/release can never be resolved",
			Allows:  "swap",
		}},
	}.Run(t)
}
