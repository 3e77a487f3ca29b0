package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestPushAroundAHeldService(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/net; unit dev/web net; stack dev/orders; stack dev/billing
			set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: net, pointer: /outputs/release}}
			deploy dev --authored --partition all; mark good desired/dev`,
		Rows: []enginetest.Row{{
			Name: "it deploys the rollback, and a Unit that is not frozen stays with its service",
			Given: `set dev/orders spec.overrides.web.terraform.variables.size bad; deploy dev; unset dev/orders spec.overrides
				deploy dev
				set dev/orders spec.overrides.web.terraform.variables.size bad; deploy dev
				rollback -e dev --stack orders --to ${good} --reason errors
				release billing v2; set dev/orders spec.overrides.api.terraform.variables.size 2; push`,
			LeavesOut: "converge -e dev --yes",
			Says:      "HELD orders is left out: it is on hold (rolled back by …): errors",
			Then: `live dev/billing/api v2 input=v1; live dev/orders/api v1 input=v1; live dev/orders/web v1 input=v1
				unchanged apply -e dev --authored; stderr RESULT HELD: orders left out; unchanged deploy dev --authored=false; status -e dev
				stdout errors`,
			Allows: "deploy dev --lift-hold; live dev/orders/api v1 input=v1 size=2",
		}, {
			Name: "one plan reviews the change that is deployed at once, and the fix that waits for the lift",
			Given: `release orders bad; deploy dev; rollback -e dev --stack orders --to ${good} --reason errors --converge --yes
				release orders fixed; release web v2; push`,
			Succeeds: "plan -e dev --markdown ${dir}/plan.md --out ${dir}/plan.json",
			Then: "cat plan.md; stdout Merge to deploy 1 Unit.; stdout `orders` is left out: it is on hold … > errors; " +
				"stdout #### On hold…orders/api; " +
				"deploy dev --reviewed ${dir}/plan.json; live dev/web v2 input=v1; run-printed lift-hold; " +
				"deploy dev --reviewed ${dir}/plan.json; stderr RESULT CLEAN; live dev/orders/web fixed input=fixed",
		}, {
			Name: "a new value and an edit of the template reach only the free services",
			Given: `hold -e dev --stack orders --reason audit; release net v2; push; plan -e dev; stdout orders is left out
				stdout PLANNED: 3 to change`,
			LeavesOut: "converge -e dev --yes",
			Says:      "RESULT HELD: orders left out",
			Then: `set template spec.unitTemplates.api.spec.terraform.variables.size 2; deploy dev
				live dev/billing/api v1 input=v2 size=2; live dev/orders/api v1 input=v1`,
			Allows: "deploy dev --lift-hold; live dev/orders/api v1 input=v2 size=2",
		}, {
			Name: "all Stacks of the template wait if an edit adds a Unit to the held one",
			Given: `hold -e dev --stack orders --reason audit; release web v2
				set template spec.unitTemplates.smoke {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}
				push`,
			LeavesOut: "converge -e dev --yes",
			Says:      "billing is left out: the new version of its template does not fit another service that is left out:",
			Then: `stderr the change to the StackTemplate service cannot be applied without orders
				stderr HELD: billing… orders left out; ran dev/web`,
			Allows: "deploy dev --lift-hold --authored --partition all; stderr RESULT CLEAN: 8/8",
		}, {
			Name:      "a partition deletes a free service, and neither a held Stack nor a held direct Unit",
			Given:     "hold -e dev --unit orders --unit web --reason audit; remove dev/orders dev/billing dev/web; push",
			LeavesOut: "converge -e dev --yes --authored --partition all",
			Says:      "RESULT HELD: orders, web left out… 4/4 units, 2 deleted",
			Then:      "live dev/billing/api none; live dev/orders/api v1 input=v1; live dev/web v1 input=v1",
			Allows:    "deploy dev --authored --partition all --lift-hold; live dev/web none",
		}, {
			Name: "a plan does not count the held consumers of a producer",
			Given: `unset template spec.unitTemplates.web; deploy dev
				hold -e dev --unit orders --unit billing --unit web --reason audit; release net v2; push`,
			Succeeds: "plan -e dev --markdown ${dir}/plan.md",
			Then:     "cat plan.md; stdout Merge to deploy 1 Unit.",
		}, {
			Name: "a candidate records the services that it leaves out, and an approved chain keeps them out",
			Given: `hold -e dev --stack orders --reason audit; set dev spec {changeGate: pullRequest, policy: {gateCovers: chain}}
				release net v2; release orders v2; release billing v2; push`,
			LeavesOut: "converge -e dev --yes",
			Says:      "orders is left out",
			Then: `accept dev; show desired/dev:.gitopsctr/services.json; stdout "orders/api"
				lift-hold -e dev; deploy dev; live dev/billing/api v2 input=v2; live dev/orders/api v1 input=v2`,
			Allows: `accept dev; release billing v3; deploy dev; accept dev; files desired/dev; omits services.json
				deploy dev; stderr RESULT CLEAN; live dev/billing/api v3 input=v2; live dev/orders/api v2 input=v2`,
		}, {
			Name: "a test of both services runs after the free one",
			Given: `unit dev/smoke; set dev/smoke spec.rerunAfter [billing/api, orders/api]; deploy dev
				hold -e dev --stack orders --reason incident; release orders v2; release billing v2; push`,
			Succeeds: "converge -e dev --yes",
			Then:     "stderr SUCCEEDED: billing/api…SUCCEEDED: smoke; omits SUCCEEDED: orders",
		}},
	}.Run(t)
}
