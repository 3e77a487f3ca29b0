package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const ship = "promote -e prod --converge --yes "

var neighbourSteps = map[string]enginetest.Step{
	// both runs a step on the Unit or Stack of that name in dev and in prod.
	"both": func(w *enginetest.World, args string) {
		step, rest, _ := strings.Cut(args, " ")
		w.Do(step + " dev/" + rest + "; " + step + " prod/" + rest)
	},
	"ship":  enginetest.Macro(ship + "$1"),
	"start": enginetest.Macro("tag v1; deploy dev; ship"),
	"work":  enginetest.Macro("release orders v2; release billing unfinished; deploy dev"),
}

// neighbours has the documents of orders and billing, which read one network.
const neighbours = `both unit network; both unit orders network; both unit billing network
	set prod spec.policy {promote: proven}`

const onlyOrders = "live prod/orders v2 input=v1; live prod/billing v1 input=v1"

func TestPromotionOfNamedService(t *testing.T) {
	enginetest.Table{
		Steps: neighbourSteps,
		Given: neighbours + "; start; work",
		Rows: []enginetest.Row{{
			Name:     "leaves out the neighbour",
			Succeeds: ship + "--service orders",
			Then:     `omits INCLUDES; ran prod/orders; ` + onlyOrders,
		}, {
			Name:     "takes both by name",
			Succeeds: ship + "--service orders,billing",
			Then:     "live prod/orders v2 input=v1; live prod/billing unfinished input=v1",
		}, {
			Name:     "brings and lists a pending change of the network",
			Given:    "release network v2; deploy dev",
			Succeeds: ship + "--service orders",
			Then: `prints INCLUDES network is promoted too, because orders depends on it; prints BRINGS network:
				live prod/network v2; live prod/orders v2 input=v2; live prod/billing v1 input=v2`,
		}, {
			Name:     "lists a pending setting of the network",
			Given:    "var prod/network size big; push",
			Succeeds: "promote -e prod --service orders --dry-run",
			Then:     "prints INCLUDES network is promoted too, because orders depends on it",
		}, {
			Name:     "the shared producer is a service too",
			Given:    "release network v2; deploy dev",
			Succeeds: ship + "--service network",
			Then:     "live prod/orders v1 input=v2; live prod/billing v1 input=v2",
		}, {
			Name:     "a neighbour that has failed in dev",
			Given:    "break dev/billing; release billing broken; push; ! converge -e dev --yes",
			Succeeds: ship + "--service orders",
			Then:     onlyOrders,
		}, {
			Name:     "a declared service stays whole",
			Given:    "set prod spec.policy.serviceUnits {shop: [billing, orders]}; push",
			Succeeds: ship + "--service orders",
			Then:     "omits INCLUDES; live prod/billing unfinished input=v1",
		}, {
			Name:    "a mistyped name",
			Refuses: "promote -e prod --service ordres",
			Says:    `did you mean "orders"? it has billing, network, orders`,
			Allows:  "ship --service orders",
		}, {
			Name:     "a reviewed plan",
			Given:    "set prod spec.policy.reviewedPlan require; push; promote -e prod --service orders --plan --out plan.json",
			Succeeds: "promote -e prod --service orders --reviewed plan.json",
			Then:     "converge -e prod --yes; " + onlyOrders,
		}, {
			Name:     "behind a change gate",
			Given:    "set prod spec.changeGate pullRequest; push",
			Succeeds: "promote -e prod --service orders",
			Then: "check-proposal prod; " +
				"merge prod; converge -e prod --yes; " + onlyOrders,
		}, {
			Name:     "a hold of the neighbour",
			Given:    "hold -e prod --unit billing --reason audit",
			Succeeds: ship + "--service orders",
			Then:     onlyOrders,
		}, {
			Name:     "a rollback afterwards",
			Given:    "ship --service orders",
			Succeeds: "rollback -e prod --service orders --to previous --reason slow --converge --yes",
			Then: `live prod/orders v1 input=v1; live prod/billing v1 input=v1
				release orders v3; deploy dev; ship --service orders --lift-hold; live prod/orders v3 input=v1; live prod/billing v1 input=v1`,
		}, {
			Name:   "a hotfix",
			Given:  "checkout fix v1; release orders fixed; release billing fixed; push; checkout main",
			Blocks: ship + "--service orders --hotfix fix",
			Says:   "unproven",
			Allows: `ship --service orders --hotfix fix --approve=${code}
				live prod/orders fixed input=v1; live prod/billing v1 input=v1`,
		}, {
			Name:     "a setting",
			Given:    "var prod/orders size big; var prod/billing size big; var prod/network size big; push",
			Succeeds: ship + "--service orders --settings",
			Then:     "ran prod/orders; live prod/orders v1 input=v1 size=big",
		}},
	}.Run(t)
}

func TestWhatNamedServicesShare(t *testing.T) {
	const test = `both unit e2e; both set e2e spec.rerunAfter [billing, orders]`
	enginetest.Table{
		Steps: neighbourSteps,
		Given: neighbours,
		Rows: []enginetest.Row{{
			Name:     "a first promotion",
			Given:    "deploy dev",
			Succeeds: ship + "--service orders",
			Then: `ran prod/network prod/orders; live prod/billing none
				ship --service billing; ran prod/billing`,
		}, {
			Name: "a migration",
			Given: `both unit migrate network; both set orders spec.dependsOn [migrate]
				both set billing spec.dependsOn [migrate]; start; release migrate v2; work`,
			Succeeds: ship + "--service orders",
			Then:     "prints INCLUDES migrate is promoted too; live prod/migrate v2 input=v1; " + onlyOrders,
		}, {
			Name:     "an image",
			Given:    "both image base orders; both image base billing; deploy dev; promote -e prod; deploy prod; release base v2; work",
			Succeeds: "promote -e prod --service orders",
			Then: `prints INCLUDES base is promoted too; prints INCLUDES billing is deployed too, because it uses the build of base
				omits orders is deployed too; deploy prod; live prod/orders v2 image=v2 input=v1; live prod/billing v1 image=v2 input=v1`,
		}, {
			Name: "an image that a neighbor has lacked since its rollback",
			Given: `both image base orders; both image base billing; deploy dev; promote -e prod; deploy prod; mark old desired/prod
				release base v2; deploy dev; promote -e prod; deploy prod
				rollback -e prod --unit billing --to ${old} --reason bad --converge --yes; lift-hold -e prod; release network v2; work`,
			Succeeds: "promote -e prod --service orders",
			Then: `prints INCLUDES billing is deployed too, because it uses the build of base
				deploy prod; live prod/billing v1 image=v2 input=v2`,
		}, {
			Name:     "a migration without changes, behind a changed network",
			Given:    "both unit migrate network; both set orders spec.dependsOn [migrate]; start; release network v2; work",
			Succeeds: ship + "--service orders",
			Then:     "prints network is promoted too; omits migrate is promoted too",
		}, {
			Name:     "its own test, but not its only consumer",
			Given:    "both unit web orders; both unit smoke; both set smoke spec.rerunAfter [orders]; start; release web v2; release smoke v2; work",
			Succeeds: ship + "--service orders",
			Then:     "prints smoke is promoted too, because it tests orders; live prod/smoke v2; live prod/web v1 input=v2",
		}, {
			Name:     "a test of both",
			Given:    test + "; start; release e2e v2; work",
			Succeeds: ship + "--service orders",
			Then:     "prints INCLUDES e2e is promoted too, because it tests orders; ran prod/orders prod/e2e; " + onlyOrders,
		}, {
			Name:     "a test of both, in a first promotion",
			Given:    test + "; deploy dev",
			Succeeds: ship + "--service orders",
			Then:     "live prod/orders v1 input=v1; live prod/billing none; ship --service billing; live prod/e2e v1",
		}, {
			Name:     "a Unit that reads both",
			Given:    "both unit gateway orders; both set gateway spec.dependsOn [billing]; start; release gateway v2; work",
			Succeeds: ship + "--service orders",
			Then:     "live prod/gateway v1 input=v2; " + onlyOrders,
		}, {
			Name:     "a Stack beside them",
			Given:    "both stack shop; start; release shop v2; work",
			Succeeds: ship + "--service shop",
			Then:     "live prod/shop/web v2 input=v2; live prod/orders v1 input=v1; ship --service orders; " + onlyOrders,
		}},
	}.Run(t)
}

func TestPromotionAroundHeldService(t *testing.T) {
	const released = "live prod/shop/api v2; " + onlyOrders
	enginetest.Table{
		Steps: neighbourSteps,
		Given: neighbours + "; both stack shop; start; release shop v2; work; hold -e prod --unit billing --reason audit",
		Rows: []enginetest.Row{{
			Name:     "releases its neighbours",
			Succeeds: "promote -e prod",
			Says:     "billing is left out",
			Then:     "deploy prod; " + released,
		}},
	}.Run(t)
}

func TestAdviceToPromoteAnyway(t *testing.T) {
	const (
		advice = "to promote it anyway, select the service by name"
		follow = "ship --service orders; live prod/orders "
	)
	enginetest.Table{
		Steps: neighbourSteps,
		Given: neighbours + "; both unit cron; start",
		Rows: []enginetest.Row{{
			Name:      "the source runs an unmerged commit",
			Given:     "checkout topic main; release orders trial; deploy dev; checkout main",
			LeavesOut: ship,
			Says:      "commits that main lacks…" + advice,
			Allows:    follow + "trial input=v1",
		}, {
			Name: "it would lose a hotfix",
			Given: `checkout fix v1; release orders fixed; push; checkout main; ! ` + ship + `--unit orders --hotfix fix
				converge -e prod --yes --approve ${code}; release orders v2; deploy dev`,
			LeavesOut: ship,
			Says:      "commits that dev does not run…" + advice,
			Allows:    follow + "v2 input=v1",
		}, {
			Name: "it was rolled back",
			Given: `release orders v2; deploy dev; ship; rollback -e prod --to previous --unit orders --reason bad --converge --yes
				lift-hold -e prod`,
			LeavesOut: ship,
			Says:      ": bad " + advice,
			Allows:    follow + "v2 input=v1",
		}},
	}.Run(t)
}
